using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/sync: hosts <see cref="ChainSync"/> and executes its effects. It also exchanges status
/// with peers and routes their sync requests.</summary>
sealed class FrameSync : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>The interval, in slots, at which peers are polled for their status.</summary>
    const int StatusSlots = 2;

    /// <summary>What a request counts for in the quota of peers without a seat. Its response may be large.</summary>
    const int QuotaBytes = 128 << 10;

    readonly VisitorQuota _quota = new();
    readonly ActorSystem _system = Context.System;
    readonly ChainSettings _settings;
    readonly ChainSync _sync;
    readonly IActorRef _reel;
    readonly IActorRef _chain;
    readonly IActorRef _snapshotSync;
    readonly IActorRef _branchValidator;
    Instant? _timer;

    public FrameSync(
        ChainSettings settings, PulseWindow line, IActorRef master, IActorRef reel, IActorRef chain, IActorRef work,
        IActorRef scores, IActorRef anchor, IActorRef finality)
    {
        _settings = settings;
        var trust = new SnapshotTrust(
            settings.Identity.PublicKey, settings.Directory, key => settings.Keys.Current.History.Excludes(key))
        { IsArchive = settings.Keep.IsAll };
        _sync = new ChainSync(settings.Genesis, settings.ReelFrames, settings.RandomBytes, line)
        { Trust = trust, SnapshotFrames = settings.SnapshotFrames };
        (_reel, _chain) = (reel, chain);
        var answers = Context.ActorOf(
            NodeProps.Of(() => new SyncRequestHandler(settings.Genesis.Filter, master, chain, work, scores, finality)),
            "answers");
        var coordinator = Context.Parent;
        _snapshotSync = Context.ActorOf(NodeProps.Of(() => new SnapshotSyncActor(settings, coordinator)), "start");
        _branchValidator = Context.ActorOf(
            NodeProps.Of(() => new BranchValidator(settings, line, master, anchor)), "branch");
        On<ReelReady>(ready =>
        {
            if (ready.Begun is { Start: var installed })
                answers.Tell(installed);
            Begin(ready);
        });
        On<SnapshotSyncActor.MarketSeen>(_ => trust.HasSeenMarket = true);
        On<FollowHead>(head => _sync.OnHead(head.Change));
        On<MasterAdvanced>(advanced => _sync.OnPulse(advanced.Line));
        On<MasterGap>(_ => _sync.AskAll());
        On<ParentMissing>(missing => _sync.OnParentMissing(missing.Source));
        On<PeerConnected>(peer => _sync.OnPeer(peer.Peer));
        On<PeerDisconnected>(peer => _sync.OnPeerGone(peer.Peer));
        On<PeerList>(list =>
        {
            foreach (var peer in list.Items)
                _sync.OnPeer(peer.Id);
        });
        On<AskStatus>(_ => _sync.AskAll());
        Receive<PaceChanged>(pace => PollEvery(pace.IsIdle ? FramePace.IdleSlots : StatusSlots));
        On<StepLate>(_ => _sync.OnDeadline());
        On<RequestReceived>(request =>
        {
            if (SyncMessage.TryRead(request.Payload.Span) is StatusRequest status)
            {
                Sender.Tell(new SendResponse(new StatusReply(_sync.Own).ToArray()));
                _sync.OnStatus(request.From, status.Status);
            }
            else if (!_sync.LacksSeat(request.From)
                || _quota.TryAdmit(PeerOrigin.Of(request.From, request.Address),
                    IsValidator(request.From), QuotaBytes, _sync.Now))
                answers.Forward(request);
            else
                Sender.Tell(new RefuseRequest("too many requests without a seat"));
        });
        On<ResponseReceived>(response => _sync.OnReply(response.From, PeerProtocols.Sync.Read(response)));
        On<RangeAnswered>(_sync.OnRange);
        On<SecondAnswered>(_sync.OnSecond);
        On<RequestFailed>(failed => _sync.OnFailed(failed.To, failed.Reason));
        On<BranchSelectors>(_sync.OnSelectors);
        On<NotKept>(_ => _sync.OnOwnGone());
        On<HistoryRetained>(kept => _sync.OnKept(kept.Frame));
        On<StartSought>(_sync.OnSought);
        On<FrameValidated>(_sync.OnJudged);
        On<AllStored>(stored => _sync.OnStored(stored.Number));
        On<MastersRefused>(_sync.OnRefused);
        On<FinalityState>(votes => _sync.OnVotes(votes.Final, votes.Justified));
        On<BranchJudging>(_sync.OnJudging);
        On<BranchValidated>(_sync.OnJudged);
        On<BranchRefused>(_sync.OnRefused);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["peers"] = $"{_sync.Peers}",
        ["state"] = _sync.State.Reason,
        ["behind"] = $"{_sync.State.FramesBehind}",
    };

    bool IsValidator(PeerId peer) => peer.Ed25519Key() is { } key
        && _sync.Head.State.Validators.SignerAt(ChainHashes.AddressOf(key)) is { IsNeeded: true };

    void Begin(ReelReady ready)
    {
        Context.System.EventStream.Subscribe(Self, typeof(PeerConnected));
        Context.System.EventStream.Subscribe(Self, typeof(PeerDisconnected));
        _settings.Net.Tell(PeerProtocols.Sync.ServedBy(Self));
        _settings.Net.Tell(new GetPeers());
        PollEvery(StatusSlots);
        _sync.OnReady(ready.Head, ready.Nodes.Values);
    }

    void PollEvery(int slots) => Timers.StartPeriodicTimer(nameof(AskStatus), AskStatus.Instance,
        TimeSpan.FromMilliseconds(slots * _settings.Genesis.Profile.SlotMilliseconds));

    // There is no Context when the actor is stopped while a restart waits for its children.
    protected override void PostStop() => _system.EventStream.Unsubscribe(Self);

    void On<T>(Action<T> input) => Receive<T>(message =>
    {
        var now = _sync.Now = Clock.Steady(Context.System);
        _sync.CalendarOffset = Clock.Now(Context.System) - now;
        _sync.Trusted = _settings.Trusted();
        _sync.HasLostState = RollbackStatus.Of(Context.System).Verdict.Learners != StateParts.None;
        input(message);
        while (_sync.TryTake(out var effect))
            CarryOut(effect);
        Timers.SetDeadline(StepLate.Instance, ref _timer, _sync.Deadline, now);
    });

    void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case AskPeer ask:
                _settings.Net.Tell(RequestOf(ask.Peer, ask.Question));
                break;
            case AskRange range:
                Fetch(range.Peer, range.Question, reply => new RangeAnswered(range, reply));
                break;
            case AskSecond second:
                Fetch(second.Peer, second.Question, reply => new SecondAnswered(second, reply));
                break;
            case ReadSelectors:
                _chain.Tell(effect);
                break;
            case StoreFrames store:
                _chain.Tell(new AwaitStored(Self, store.Number));
                break;
            case ValidateFrame or ExpectFrame:
                _reel.Tell(effect);
                break;
            case ImportMasters or SyncState:
                Context.Parent.Tell(effect);
                break;
            case SeekStart:
                _snapshotSync.Tell(effect);
                break;
            case ValidateBranch:
                _branchValidator.Tell(effect);
                break;
            case TakeBranch take:
                Context.Parent.Tell(new InstallChainStart(take.Start, take.Fork));
                break;
            case SyncFailed failed:
                ChainLog.SyncFailed(Context, failed.Peer.ToString(), failed.Reason);
                break;
            case SyncWaits waits:
                ChainLog.SyncWaits(Context, waits.Number, waits.Reason);
                break;
            case FramesGone gone:
                ChainLog.FramesGone(Context, gone.Number, gone.From);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    /// <param name="answered">Wraps the reply, or null after a failure, in a message to this actor.</param>
    void Fetch(PeerId peer, SyncMessage question, Func<SyncMessage?, object> answered) => Background.Pipe(
        () => _settings.Net.Ask<object>(RequestOf(peer, question), 2 * ChainSync.RequestDeadline), Self,
        success: answer => answered(PeerProtocols.Sync.Read(answer)),
        failure: _ => answered(null));

    static SendRequest RequestOf(PeerId peer, SyncMessage question)
        => PeerProtocols.Sync.Request(peer, question, ChainSync.RequestDeadline);

    sealed record AskStatus
    {
        public static AskStatus Instance { get; } = new();
    }

    sealed record StepLate
    {
        public static StepLate Instance { get; } = new();
    }
}
