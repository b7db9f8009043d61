using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Market;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Answered with <see cref="HolderProcessView"/>, or fails with <see cref="HolderDiskException"/>.</summary>
/// <param name="Refreshes">An operator is watching, so the market is read again soon.</param>
/// <param name="Leave">Starts or cancels leaving the market first.</param>
/// <param name="Order">Executed first, for the accounts whose keys begin with <paramref name="Account"/>.</param>
sealed record GetHolderView(bool Refreshes = false, bool? Leave = null, TrashOrder? Order = null, string Account = "")
{
    public bool WithPayouts { get; init; }
}

/// <summary>Answered with <see cref="HolderChain"/>.</summary>
sealed record GetHolderChain;

/// <param name="Client">Null while a holder of one account does not know that account's chain.</param>
sealed record HolderChain([property: Secret] IMarketClient? Client, CopyStanding Copy);

/// <summary>/user/holder: runs <see cref="HolderAccounts"/>. Without a market, it reads the disk at the first request
/// and has no timer until it serves an account, so it is idle on a member that holds nothing. Every turn
/// first checks that the store is still there.</summary>
sealed class HolderActor : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>Each long job has a thread. The network's limits bound those that wait.</summary>
    const int LongJobsMax = 32;

    static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1), ProblemLasts = TimeSpan.FromMinutes(10);

    readonly string _name;
    readonly HolderOptions _options;
    readonly HolderPorts _ports;
    readonly IActorRef _net;
    readonly IActorRef? _tickets;
    readonly Queue<(Job Job, HolderStep Step)> _waiting = new();

    // Also remembers a failure, so that a damaged log is not read again for each request.
    Lazy<HolderAccounts> _accounts;
    Lazy<HolderPoller> _poller;
    HolderWorker? _worker;
    HolderTicketsView? _ticketsView;
    Bytes32? _store, _lastStore;
    (string Text, Instant At)? _problem;
    Instant? _lastRequest;
    bool _isScrubbing, _hasDamage, _hasUnlisted;
    int _longJobs;

    HolderActor(string name, HolderOptions options, HolderPorts ports, IActorRef net)
    {
        (_name, _options, _ports, _net) = (name, options, ports, net);
        if (ports.Sale is { Tickets: { } tickets, Market.Genesis.Profile: var profile })
        {
            _tickets = Context.ActorOf(
                TicketActor.Props(options.Key, request => request.Signed(options.Seed), profile, tickets), "tickets");
        }
        Reset();
        Receive<HolderTicketsView>(view => _ticketsView = view);
        Receive<RequestReceived>(OnRequest);
        Receive<Resume>(OnResume);
        Receive<Tick>(_ => OnTick());
        Receive<GetHolderView>(OnGetView);
        Receive<OwnAddressChanged>(_ => (_poller.IsValueCreated ? _poller.Value : null)?.Refresh());
        Receive<GetHolderChain>(_ => Sender.Tell(TryOpen() is null
            ? new HolderChain(null, CopyStanding.Unknown) : new(_poller.Value.Client, _poller.Value.Copy)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Steady(Context.System);

    string? Problem => _problem is var (text, at) && Now - at < ProblemLasts ? text : null;

    bool FollowsMarket => _ticketsView?.FollowsMarket == true;

    public static Props Props(NodeIdentity identity, SignatureScheme signatures, HolderPorts ports, IActorRef net)
    {
        var options = new HolderOptions(identity.PublicKey, identity.Seed)
        {
            Account = ports.Account,
            Founders = ports.Founders,
            SizeBytes = ports.SizeBytes,
            ScrubInterval = ports.ScrubInterval,
            TrashTime = ports.TrashTime,
            Signatures = signatures,
            PoolsBuffers = ports.Offload is not null,
        };
        var props = NodeProps.Of(() => new HolderActor(identity.Name, options, ports, net));
        // The actor itself waits for the log's flushes.
        return ports.Offload is null ? props : props.WithDispatcher(NodeSystem.PinnedDispatcher);
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["revision"] = _accounts.IsValueCreated ? _accounts.Value.Own?.Core.Log.Deal.Revision : null,
        ["pieces"] = _accounts.IsValueCreated
            ? _accounts.Value.Deals.Sum(static deal => (long)deal.Core.Log.Deal.Pieces.Count) : null,
        ["last problem"] = _problem?.Text,
    };

    protected override void PreStart()
    {
        _net.Tell(PeerProtocols.Holder.ServedBy(Self));
        Context.System.EventStream.Subscribe<OwnAddressChanged>(Self);
        if (_ports.Sale is not null)
            StartTicking();
    }

    /// <summary>Forgets everything that was read from the disk, except which store it was.</summary>
    [MemberNotNull(nameof(_accounts), nameof(_poller))]
    void Reset()
    {
        var self = Self;
        var accounts = _accounts = new(() => _ports.Sale is { } sale
            ? new HolderAccounts(_options, sale.Disks, sale.Market.Terms) : new HolderAccounts(_options, _ports.Disk));
        _poller = new(() => new HolderPoller(
            accounts.Value, _ports, Context.System, _net, Context.GetLogger(), Later, _tickets));
        _worker = _ports.Sale is { Runner: not null } ? new(Context.System, _options, _ports.Sale, Later) : null;
        (_store, _problem, _isScrubbing, _longJobs) = (null, null, false, 0);
        while (_waiting.TryDequeue(out var waiting))
            waiting.Job.Fail();

        void Later(HolderStep step) => self.Tell(new Resume(new Job(accounts), step), ActorRefs.NoSender);
    }

    /// <exception cref="HolderDiskException">The store is missing or unreadable.</exception>
    HolderAccounts Open()
    {
        if (_ports.Marks is { } marks)
        {
            if (_store is not null && marks.Found != _store)
                Reset();
            if (_store is null)
                (_store, _problem) = (HolderStore.Open(marks, _lastStore), null);
            _lastStore = _store;
        }
        return _accounts.Value;
    }

    HolderAccounts? TryOpen()
    {
        try
        {
            return Open();
        }
        catch (HolderDiskException e)
        {
            Report(e.Problem);
            return null;
        }
    }

    void StartTicking()
    {
        if (!Timers.IsTimerActive(nameof(Tick)))
            Timers.StartSingleTimer(nameof(Tick), new Tick(), TickInterval);
    }

    void OnRequest(RequestReceived request)
    {
        var step = HolderStep.Guard(() => Begin(request));
        Advance(new Job(_accounts, Sender, request.Lent), step);
    }

    HolderStep Begin(RequestReceived request)
    {
        if (request.From.Ed25519Key() is not { } from)
            return HolderFault.Unauthorized;
        var accounts = Open();
        // No steward tells a member that holds nothing yet.
        if (_ports.Certificate() is { } certificate)
            accounts.Own?.Core.Access.Offer(certificate);
        var step = accounts.Begin(from, request.Payload, Now, out var caller);
        if (caller is null)
            return step;
        StartTicking();
        _lastRequest = Clock.Now(Context.System);
        _poller.Value.OnCalled(request.From);
        if (accounts.TryTrust(from, caller))
            _net.Tell(new TrustPeer(request.From));
        return step is HolderStep.Work work && _worker is not null ? _worker.Serve(caller, work.Request) : step;
    }

    void OnResume(Resume resume)
    {
        // Work that began before a restart, or on another disk, must not write to the logs of the new cores.
        TryOpen();
        if (resume.Job.Owner != _accounts)
        {
            resume.Job.Fail();
            return;
        }
        if (resume.WasLong)
            _longJobs--;
        if (resume.WasLong && _waiting.TryDequeue(out var next))
            Advance(next.Job, next.Step);
        Advance(resume.Job, resume.Step);
    }

    void OnTick()
    {
        var accounts = TryOpen();
        var hasMore = accounts?.Deals.Any(Maintain) == true;
        if (hasMore)
            Self.Tell(new Tick());
        else
            StartTicking();
        if (accounts is null)
            return;
        _poller.Value.OnTick(Now, FollowsMarket);
        if (_worker is not null)
            Advance(new Job(_accounts), new HolderStep.Update(_worker.Expire));
        foreach (var node in accounts.RevokeTrust())
            _net.Tell(new TrustPeer(PeerId.FromEd25519(node.ToArray()), IsTrusted: false));
        if (accounts.Problem is { } unreadable)
            Report(unreadable);
        var hasDamage = accounts.Deals.Any(static deal => deal.Core.Log.Damaged.Count > 0);
        if (hasDamage && !_hasDamage)
            Context.GetLogger().Warning("pieces are damaged or unreadable; the account repairs them; check the disk");
        var hasUnlisted = accounts.Deals.Any(static deal => deal.Core.Unlisted.Count > 0);
        if (hasUnlisted && !_hasUnlisted)
            Context.GetLogger().Warning("the list lacks stored pieces; they are kept for the account to list again");
        (_hasDamage, _hasUnlisted) = (hasDamage, hasUnlisted);
        if (hasMore || _isScrubbing || accounts.NextBackgroundStep(Now) is not { } step)
            return;
        _isScrubbing = true;
        Advance(new Job(_accounts, IsScrub: true), step);
    }

    bool Maintain(HeldDeal deal)
    {
        try
        {
            return deal.Core.Maintain(Now);
        }
        catch (HolderDiskException e)
        {
            Report(e.Message);
            return false;
        }
    }

    void Advance(Job job, HolderStep step)
    {
        switch (step)
        {
            case HolderStep.DiskWork { IsLong: true } when _longJobs == LongJobsMax:
                _waiting.Enqueue((job, step));
                break;
            case HolderStep.DiskWork work when _ports.Offload is { } offload:
                var self = Self;
                _longJobs += work.IsLong ? 1 : 0;
                offload(Background.Blocking(() => RunOutside(job, work, self)), work.IsLong);
                break;
            case HolderStep.Delayed delayed:
                Timers.StartSingleTimer(new object(), new Resume(job, delayed.Next), delayed.Delay);
                break;
            case HolderStep.Update update:
                Advance(job, HolderStep.Guard(update.Run));
                break;
            default:
                var reply = step.RunToEnd();
                if (reply.Problem is { } problem)
                    Report(problem);
                if (job.IsScrub)
                    _isScrubbing = false;
                job.Finish(reply);
                break;
        }
    }

    /// <summary>A successful read is answered from its own thread, without another turn of the actor.</summary>
    static void RunOutside(Job job, HolderStep.DiskWork work, IActorRef self)
    {
        HolderStep next;
        try
        {
            next = HolderStep.Guard(work.Run);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A bug restarts the actor; on this thread it would end the process.
            next = new HolderStep.Update(() => throw new InvalidOperationException("disk work failed", e));
        }
        if (next is HolderStep.Reply { Problem: null } reply && !work.IsLong)
            job.Finish(reply);
        else
            self.Tell(new Resume(job, next, work.IsLong), ActorRefs.NoSender);
    }

    void Report(string problem)
    {
        if (Problem is not null)
            return;
        _problem = (problem, Now);
        Context.GetLogger().Error("cannot use the stored pieces: {0}", problem);
    }

    void OnGetView(GetHolderView get)
    {
        try
        {
            var accounts = Open();
            StartTicking();
            if (get.Order is { } order)
                accounts.Execute(order, get.Account);
            if (get.Leave is { } isLeaving && _ports.Sale is not null)
                accounts.SetLeaving(isLeaving);
            if (get.Refreshes)
                _poller.Value.Refresh();
            if (_ports.Sale is not null)
                _poller.Value.OnTick(Now, FollowsMarket);
            var view = HolderViews.Of(_name, accounts, _lastRequest, Problem);
            if (get.WithPayouts)
                view = view with { Payouts = _poller.Value.Payouts.Log.ToView() };
            var market = _poller.Value.View is { } known ? known with { Tickets = _ticketsView } : null;
            Sender.Tell(view with { Market = market, Worker = _worker?.Core.View });
        }
        catch (HolderDiskException e)
        {
            Sender.Tell(new Status.Failure(e));
        }
    }

    /// <param name="ReplyTo">Null for background work.</param>
    sealed record Job(
        Lazy<HolderAccounts> Owner, IActorRef? ReplyTo = null, LentBytes? Request = null, bool IsScrub = false)
    {
        public void Fail() => Finish(new HolderStep.Reply(HolderResponse.Of(HolderFault.DiskError)));

        public void Finish(HolderStep.Reply reply)
        {
            Request?.GiveBack();
            ReplyTo?.Tell(new SendResponse(reply.Response) { Lent = reply.Lent }, ActorRefs.NoSender);
        }
    }

    sealed record Resume([property: Secret] Job Job, [property: Secret] HolderStep Step, bool WasLong = false)
        : IDeadLetterSuppression;

    sealed record Tick;
}
