using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Storage.Ports;
using static QuilActors.Actors.Hosts.SessionMessages;

namespace QuilActors.Actors.Hosts;

/// <summary>/user/os/hosts/NAME: owns the connections, the quota and the output of one host. It pings the host,
/// collects its reports, and sends a <see cref="SessionView"/> to its parent. Stopping the actor closes the host's
/// connections to this member.</summary>
sealed class HostSessionActor : ReceiveActor, IInspectable, IHasBriefTurns
{
    const int ChecksPerReport = 5, RoundTripsKept = 5;

    /// <summary>A refused copy dials again sooner.</summary>
    static readonly TimeSpan CopyWarningTime = TimeSpan.FromSeconds(15);

    /// <summary>For a connection to open its stream of calls, and for a ping behind other frames on a slow line.
    /// </summary>
    static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    readonly HostServices _services;
    readonly HostRow _host;
    readonly HostSlots _slots;
    readonly HostQuota _quota;
    readonly HostOutput _output;
    readonly HostRequests _requests;
    readonly List<LinkState> _links = [];
    MemberReport? _report;
    string? _lastEnd;
    TimeSpan _lastResponsive, _copyUntil;
    long _checks;

    HostSessionActor(HostServices services, HostRow host)
    {
        var self = Self;
        (_services, _host, _lastResponsive) = (services, host, services.Now);
        _slots = new(services, host, () => self.Tell(new Throttled(), ActorRefs.NoSender));
        _quota = new(host, _slots);
        _output = new(services, host, _quota);
        _requests = new(services, host, _quota, _slots);
        Receive<FromLink>(OnLink);
        Receive<Attach>(attach => OnAttach(attach.Connection));
        Receive<Detach>(detach =>
        {
            _lastEnd = detach.Reason;
            _links.RemoveAll(one => one.Link.Connection == detach.Connection);
            Publish();
        });
        Receive<Throttled>(_ => _quota.CountThrottled());
        Receive<Hint>(hint => OnHint(hint.App));
        Receive<Check>(_ => OnCheck());
        Receive<Pinged>(OnPinged);
        Receive<ReportRead>(OnReport);
    }

    SessionView View => new(_host, Self, [.. _links.Select(static one => one.Admitted).OfType<AdmittedLink>()])
    {
        LastResponsive = _lastResponsive,
        CopyUntil = _copyUntil,
        Report = _report,
        Requests = _quota.Requests,
        Throttled = _quota.Throttled,
    };

    AdmittedLink? Newest => _links.FindLast(static one => one.IsResponsive)?.Admitted;

    public static Props Props(HostServices services, HostRow host)
        => NodeProps.Of(() => new HostSessionActor(services, host));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["pool"] = _host.Pool,
        ["connected"] = Newest is not null,
        ["connections"] = _links.Count,
        ["address"] = Newest?.Connection.Address,
        ["version"] = Newest?.Version,
        ["round trip"] = Newest?.RoundTrip,
        ["running calls"] = _slots.RunningCalls,
        ["open streams"] = _quota.OpenStreams,
        ["requests"] = _quota.Requests,
        ["throttled"] = _quota.Throttled,
        ["last disconnect"] = _lastEnd,
    };

    protected override void PreStart() => Publish();

    protected override void PostStop() => Context.Parent.Tell(new HostsSupervisor.SessionEnded(_host.Key, Self));

    /// <summary>Closing sockets is not brief.</summary>
    static void Close(LinkState state, string reason)
    {
        TurnChain.OfThisThread.Break();
        state.Link.Connection.Close(reason);
    }

    void Publish(bool hasConnected = false)
        => Context.Parent.Tell(new HostsSupervisor.SessionChanged(View, hasConnected));

    void OnAttach(IHostConnection connection)
    {
        if (_links.Count >= HostLimits.ConnectionsMax)
        {
            var replaced = _links.Find(static one => !one.IsResponsive) ?? _links[0];
            _links.Remove(replaced);
            Close(replaced, "the host has connected again");
            Publish();
        }
        var link = new HostLink(_services, _host, _slots, connection, Self, ActorWork.OfThisTurn!);
        _links.Add(new(link, _services.Now));
        Sender.Tell(link);
    }

    void OnLink(FromLink message)
    {
        // An earlier instance of this actor has counted what such a link gives back.
        if (message.Link.IsOrphaned)
            return;
        switch (message)
        {
            case CallRead call:
                _requests.Begin(call);
                break;
            case CallEnded call:
                _quota.Release(call.HeldBytes);
                break;
            case LineRead read:
                _output.Add(read.Line);
                break;
            case SamplesRead read:
                _output.Add(read.Samples);
                break;
            case TakeCredit credit:
                Sender.Tell(_quota.PayForFrames(credit.Bytes, _services.Now));
                break;
            case OpenStream { Stream.Kind: HostStream.Calls }:
                Sender.Tell(StateOf(message.Link)?.TryBeginCalls() == true);
                break;
            case OpenStream open:
                Sender.Tell(_quota.TryOpen(open.Stream));
                break;
            case CloseStream close:
                _quota.Close(close.Stream);
                break;
            case Greet greet:
                Sender.Tell(OnGreet(greet));
                break;
            case CopyRefused:
                _copyUntil = _services.Now + CopyWarningTime;
                Publish();
                break;
            case PresentToken:
                Decide(() => _quota.RequireRate(isReport: true, _services.Now));
                break;
            case ReserveRoom room:
                Decide(() => Reserve(room));
                break;
        }
    }

    void Decide(Action admit)
    {
        try
        {
            admit();
            Sender.Tell(true);
        }
        catch (Refusal refusal)
        {
            Sender.Tell(new Status.Failure(refusal));
        }
    }

    void Reserve(ReserveRoom room)
    {
        _quota.RequireRate(isReport: true, _services.Now);
        if (_output.FindAssigned(room.App) is not { } app)
            throw HostTransfers.NoSuchApp(_host);
        _quota.Reserve(room.Stream, app.Serial);
    }

    /// <summary>The first ping tells the host that it is admitted.</summary>
    object OnGreet(Greet greet)
    {
        if (StateOf(greet.Link) is not { } state)
            return false;
        if (Newest?.Channel is { } other && other != greet.Unanswered)
            return other;
        state.Admitted = new(greet.Link.Connection, greet.Channel, greet.Version, RoundTrip: null);
        Publish(hasConnected: true);
        Ping(state);
        return true;
    }

    void OnHint(DeployedApp? app)
    {
        if (app is not null)
            _output.OnChanged(app);
        foreach (var state in _links)
            state.Admitted?.Channel.TrySend(HostFrame.Of(HostFrameKind.Hint, writer => writer.I64(app?.Revision ?? 0)));
    }

    /// <summary>Pings the host, and closes its silent connections.</summary>
    void OnCheck()
    {
        _output.OnTick();
        foreach (var state in _links)
        {
            if (state.Admitted is { } admitted ? admitted.Channel.Silence > HostLimits.SilenceMax
                : _services.Now - state.Since > WaitMax)
                Close(state, "the host is silent");
            else if (state.Admitted is not null)
                Ping(state);
        }
        if (Newest is not null)
        {
            _lastResponsive = _services.Now;
            if (_checks++ % ChecksPerReport == 0)
                AskForReport();
        }
        Publish();
    }

    void Ping(LinkState state)
    {
        var (services, sent) = (_services, _services.Now);
        Background.Pipe(() => state.Admitted!.Channel.AskAsync(services.Ping(), WaitMax), Self,
            success: response => new Pinged(state.Link, response is not null, services.Now - sent));
    }

    void OnPinged(Pinged pinged)
    {
        if (StateOf(pinged.Link) is not { } state)
            return;
        if (pinged.IsAnswered)
        {
            state.RoundTrips = [.. state.RoundTrips.TakeLast(RoundTripsKept - 1), pinged.Time];
            state.Admitted = state.Admitted! with { RoundTrip = state.RoundTrips.Min() };
            if (state.RoundTrips.Length == 1)
                Publish();
        }
        else if (pinged.Time >= WaitMax)
        {
            Close(state, "the host does not answer pings");
        }
    }

    void AskForReport()
    {
        var request = new AppPeerMessage { GetReport = true }.Encode();
        Background.Pipe(() => View.AskAsync(HostFrameKind.Ask, request, Deadlines.Replica), Self, success:
            static body => new ReportRead(body is not null, body is null ? null : HostAnswers.ReadReport(body)));
    }

    /// <summary>For a host that is too busy to answer, its last report counts.</summary>
    void OnReport(ReportRead read)
    {
        if (!read.IsAnswered)
            return;
        _report = read.Report;
        Publish();
    }

    /// <returns>Null if it has ended, or was replaced.</returns>
    LinkState? StateOf(HostLink link) => _links.Find(one => one.Link == link);

    sealed record Pinged(HostLink Link, bool IsAnswered, TimeSpan Time) : IDeadLetterSuppression;

    sealed record ReportRead(bool IsAnswered, MemberReport? Report) : IDeadLetterSuppression;

    sealed class LinkState(HostLink link, TimeSpan since)
    {
        bool _hasCalls;

        public HostLink Link => link;

        public TimeSpan Since => since;

        public AdmittedLink? Admitted { get; set; }

        public TimeSpan[] RoundTrips { get; set; } = [];

        public bool IsResponsive => Admitted?.Channel.IsResponsive == true;

        public bool TryBeginCalls() => !_hasCalls && (_hasCalls = true);
    }
}
