using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Joining;

/// <summary>/user/joins: answers new servers, and keeps the servers' names and the recovery file the same on all
/// members. It has no timer while nothing changes.</summary>
sealed class JoinActor : ReceiveActor, IWithTimers
{
    /// <summary>For each protocol, so that visitors cannot hold up an eviction.</summary>
    const int RequestsMax = 16;

    /// <summary>For each connection. A returning member may need a snapshot before it accepts a recovery.</summary>
    const int OffersMax = 150;

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    readonly NodePorts _ports;
    readonly IActorRef _consensus;
    readonly Invitations _invitations;
    readonly Removals _removals;
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly Dictionary<string, int> _open = [];
    bool _canReadNames;

    JoinActor(NodePorts ports, NodeActors actors)
    {
        (_ports, _invitations, _removals) = (ports, new(ports, actors), new(Context.System, ports, actors));
        _consensus = actors.Consensus;
        actors.Net.Tell(PeerProtocols.Join.ServedBy(Self));
        actors.Net.Tell(PeerProtocols.Evict.ServedBy(Self));
        Receive<RequestReceived>(OnRequest);
        Receive<Answered>(answered =>
        {
            _open[answered.Protocol]--;
            Respond(answered.Asker, answered.Answer);
        });
        Receive<MembershipStatus>(OnMembers);
        Receive<MembersChanged>(changed => OnMembers(changed.Standing));
        Receive<KeysChanged>(_ => Schedule(new NamesDue()));
        Receive<NamesDue>(_ => CopyNames());
        Receive<RecoveryAdopted>(_ => Spread());
        Receive<PeerConnected>(connected =>
        {
            if (ports.Genesis.Recovery is not null && connected.Peer.Ed25519Key() is { } key)
                Offer(new OfferDue(key, OffersMax));
        });
        Receive<OfferDue>(Offer);
        Receive<StepEnded>(ended => Schedule(ended.Next));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodePorts ports, NodeActors actors) => NodeProps.Of(() => new JoinActor(ports, actors));

    protected override void PreStart()
    {
        foreach (var fact in (Type[])
            [typeof(MembersChanged), typeof(KeysChanged), typeof(RecoveryAdopted), typeof(PeerConnected)])
            Context.System.EventStream.Subscribe(Self, fact);
        _consensus.Tell(GetMembers.Instance);
        Spread();
    }

    static void Respond(IActorRef asker, Answer answer)
        => asker.Tell(new SendResponse(JoinRequest.EncodeResponse(answer)));

    void OnMembers(MembershipStatus standing)
    {
        _canReadNames = standing.CurrentKeys.Contains(_ports.Identity.PublicKey);
        Schedule(new NamesDue());
    }

    void OnRequest(RequestReceived received)
    {
        if (received.From.Ed25519Key() is not { } key)
            Sender.Tell(new RefuseRequest("the peer has no node key"));
        else if (received.ProtocolId == PeerProtocols.Evict.Id && !_ports.Keys.Current.History.Excludes(key))
            Serve(received, () => EvictAsync(key, received.Payload));
        else if (Canonical.TryRead<JoinRequest>(received.Payload.Span, out var join) && _invitations.WasIssued(join))
            Serve(received, () => JoinAsync(key, join));
        else
            Respond(Sender, JoinService.Unknown.Answer);
    }

    void Serve(RequestReceived received, Func<Task<Answer>> answer)
    {
        var (asker, protocol) = (Sender, received.ProtocolId);
        var busy = Answer.Unavailable($"{_ports.Identity.Name} is busy; try again");
        if (_open.GetValueOrDefault(protocol) >= RequestsMax)
        {
            Respond(asker, busy);
            return;
        }
        _open[protocol] = _open.GetValueOrDefault(protocol) + 1;
        Background.Pipe(answer, Self, success: done => new Answered(protocol, asker, done),
            failure: fault => new Answered(protocol, asker, (fault as Refusal)?.Answer ?? busy));
    }

    async Task<Answer> JoinAsync(Bytes32 key, JoinRequest request)
    {
        var grant = await _invitations.AnswerAsync(key, request);
        if (request.IsClaim)
            _log.Info("admitted the invited server with the key {0}", key);
        return new Answer(JoinJson.Default.Encode(grant));
    }

    async Task<Answer> EvictAsync(Bytes32 sender, ReadOnlyMemory<byte> recovery)
    {
        await _removals.AcceptAsync(sender, recovery);
        return new Answer([]);
    }

    /// <summary>A server gets its name before it is admitted, so an empty key history brings none.</summary>
    void CopyNames()
    {
        if (!_canReadNames || _ports.Keys.Current.History.IsEmpty || _ports.Keys.View.IsExcluded)
            return;
        Background.Pipe(_invitations.CopyNamesAsync, Self, static () => new StepEnded(null),
            static _ => new StepEnded(new NamesDue()));
    }

    void Spread()
    {
        if (_ports.Genesis.Recovery is not { } recovery)
            return;
        Background.Pipe(() => _removals.SpreadAsync(recovery), Self,
            success: static hasPassed => new StepEnded(hasPassed ? null : new RecoveryAdopted()),
            failure: static _ => new StepEnded(new RecoveryAdopted()));
    }

    void Offer(OfferDue due)
    {
        var next = due.Left > 1 ? due with { Left = due.Left - 1 } : null;
        Background.Pipe(() => _removals.OfferAsync(due.Member), Self,
            success: isDone => new StepEnded(isDone ? null : next), failure: _ => new StepEnded(next));
    }

    void Schedule(object? due)
    {
        if (due is not null)
            Timers.StartSingleTimer($"{due.GetType().Name}{(due as OfferDue)?.Member}", due, Pause);
    }

    [Secret]
    sealed record Answered(string Protocol, IActorRef Asker, Answer Answer);

    sealed record NamesDue;

    sealed record OfferDue(Bytes32 Member, int Left);

    /// <param name="Next">The message that repeats the step; null if it is done.</param>
    sealed record StepEnded(object? Next);
}
