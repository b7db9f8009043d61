using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>/user/shards, the shard manager (not Akka's ShardManager): the parent of all shards of an application on
/// this node. It routes by shard number, answers version requests, runs quorum reads, and passes peer and frame events
/// to the shards. Each shard is a child named by its number; <c>blobs</c> stores the encrypted blocks, and
/// <c>changeover</c> coordinates resharding.</summary>
sealed class ShardManager : ReceiveActor, IWithTimers, IWithUnboundedStash, IInspectable
{
    /// <summary>An older head triggers no proposals.</summary>
    static readonly TimeSpan HeadAgeMax = TimeSpan.FromSeconds(30);

    static readonly TimeSpan CatchUpEvery = TimeSpan.FromSeconds(1);

    /// <summary>There is no context in PostStop when the actor is stopped during a restart.</summary>
    readonly ActorSystem _system = Context.System;
    readonly FenceStatus _fence = FenceStatus.Of(Context.System);
    readonly ShardSettings _settings;
    readonly IActorRef _blobs;
    readonly IActorRef _sweeper;
    readonly IActorRef _claims;
    readonly QuorumReadCoordinator _rounds;
    readonly ReplicationBarrier _barrier;
    readonly ReshardRequest _reshard;

    /// <summary>Survives a restart. Otherwise quorum reads would succeed while the subscribers miss all changes.
    /// </summary>
    readonly List<SubscribeAtoms> _subscriptions;

    /// <summary>The hosts of retired shards, until their actors have stopped.</summary>
    readonly Dictionary<uint, ShardHost> _ending = [];
    IActorRef _resharding = ActorRefs.Nobody;
    ShardGeneration? _serving;
    ShardGeneration? _next;
    ReshardingStage _stage = ReshardingStage.Copying;
    ReplicaRing _ring;
    ulong _head;

    ShardManager(ShardSettings settings, List<SubscribeAtoms> subscriptions)
    {
        (_settings, _subscriptions) = (settings, subscriptions);
        _ring = new ReplicaRing(settings.Signer.PublicKey, settings.CurrentMembers);
        _blobs = Context.ActorOf(BlobManager.Props(settings), "blobs");
        var self = Self;
        Func<BlobWalk>? newWalk = settings.Indexes.IsPersistent ? () => new BlobWalk(settings, self) : null;
        _sweeper = Context.ActorOf(
            BlobSweeper.Props(settings.Blobs, newWalk, settings.Writes, settings.Unswept), "sweeper");
        _claims = Context.ActorOf(AtomLockActor.Props(settings), "claims");
        _rounds = new QuorumReadCoordinator(settings, Context, () => (Serving, _ring),
            time => Timers.StartSingleTimer(nameof(NextRound), new NextRound(), time));
        _barrier = new ReplicationBarrier(settings, Self, _rounds);
        _reshard = new ReshardRequest(settings);
        StartResharding();
        HandleResharding();
        Receive<object>(_ => _serving is null, _ => Stash.Stash());
        Requests();
        Reads();
        HandleLifecycle();
        Facts();
        Queries();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    /// <summary>The shards that serve.</summary>
    ShardGeneration Serving => _serving!;

    /// <summary>The serving generation and, during resharding, the next one.</summary>
    IEnumerable<ShardGeneration> Both => ((ShardGeneration?[])[_serving, _next]).OfType<ShardGeneration>();

    ShardFailed? ReadOnly => _fence.Fence is { } fence ? new ShardFailed(ShardFault.ReadOnly, fence.Message) : null;

    public static Props Props(ShardSettings settings)
    {
        List<SubscribeAtoms> subscriptions = [];
        return NodeProps.Of(() => new ShardManager(settings, subscriptions));
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["shards"] = (int)(_serving?.Placement ?? _settings.Placement()).ShardCount,
        ["recovered"] = _serving?.Recovered ?? 0,
        ["members"] = _ring.Members.Select(member => member.ToShortString()),
        ["reads waiting"] = _rounds.Waiting,
        ["round"] = _rounds.Open is { } round ? $"{round}" : "none",
        ["stopped lately"] = Both.SelectMany(static shards => shards.StoppedLately),
    };

    protected override void PreStart()
    {
        _settings.Net.Tell(PeerProtocols.Replication.ServedBy(Self));
        foreach (var fact in (Type[])
            [typeof(PeerConnected), typeof(PeerCleared), typeof(HeadChanged), typeof(ChainRecovered)])
            Context.System.EventStream.Subscribe(Self, fact);
        _rounds.ReadBaseline();
        Self.Tell(Rollback.RollbackStatus.Of(Context.System).Subscribe(Self));
    }

    protected override void PostStop()
    {
        _system.EventStream.Unsubscribe(Self);
        foreach (var shards in Both.Concat<IDisposable>(_ending.Values))
            shards.Dispose();
    }

    protected override SupervisorStrategy SupervisorStrategy()
        => new OneForOneStrategy(ShardGeneration.FailuresMax, ShardGeneration.FailureWindow, _ => Directive.Restart);

    ShardGeneration? Of(uint shard)
        => _serving?.Placement.Has(shard) == true ? _serving : _next?.Placement.Has(shard) == true ? _next : null;

    void StartResharding() => _resharding = Context.WatchWith(
        Context.ActorOf(ReshardingActor.Props(_settings, _ring.Known), "changeover"), new ReshardingStopped());

    // Resharding.
    void HandleResharding()
    {
        Receive<ReshardingStopped>(_
            => Timers.StartSingleTimer("changeover", new RestartResharding(), ShardGeneration.RestartAfter));
        Receive<RestartResharding>(_ => StartResharding());
        Receive<ServeShards>(message => Serve(message.Placement));
        Receive<PrepareShards>(message =>
        {
            if (_next?.Placement == message.Placement)
                return;
            Retire(_next);
            _next = Start(message.Placement);
        });
        Receive<HoldWrites>(message => _rounds.HoldWrites(message.IsHeld));
        Receive<StageReached>(message => _stage = message.Stage);
        Receive<CloseShards>(message =>
        {
            _rounds.Close();
            Serving.Tell(message);
        });
        Receive<ToShard>(message =>
        {
            if (Of(message.Shard) is { } shards && shards.IsUp(message.Shard))
                shards[message.Shard].Tell(message.Question, Sender);
            else
                Sender.Tell(new ShardFailed(ShardFault.Busy, "the shard is starting"));
        });
    }

    ShardGeneration Start(ShardPlacement placement)
    {
        var shards = new ShardGeneration(Context, _settings, placement, _blobs);
        shards.Tell(_ring.Known);
        return shards;
    }

    void Serve(ShardPlacement placement)
    {
        if (_serving?.Placement == placement)
            return;
        var before = _serving;
        (_serving, _next, _stage) = (_next ?? Start(placement), null, ReshardingStage.Copying);
        foreach (var subscriber in _subscriptions)
            Serving.Subscribers.Add(subscriber);
        Retire(before);
        // The new shards do not know which blobs the old ones were about to release.
        if (before is not null)
            _sweeper.Tell(SweepSoon.Instance);
        _rounds.Reopen();
        Stash.UnstashAll();
    }

    void Retire(ShardGeneration? shards)
    {
        foreach (var (shard, host) in shards?.Retire() ?? [])
            _ending.Add(shard, host);
    }

    // What other replicas ask.
    void Requests() => Receive<RequestReceived>(message =>
    {
        if (!HgRequest.TryRead(message.Payload, out var request))
        {
            Answer(new HgRefused(HgRefusal.Malformed, ""));
            return;
        }
        if (_ring.MemberOf(message.From) is not { } from)
        {
            Answer(new HgRefused(HgRefusal.NotAuthorised, "not a member of the ring"));
            return;
        }
        switch (request)
        {
            case GetVersions get:
                Answer(Versions(get.Generation));
                break;
            case GetReplicaState get:
                Answer(Refusal(get.Generation) ?? (HgReply)_rounds.OwnState!);
                break;
            case GetBlockBacklog:
                Background.Pipe(() => _barrier.BacklogAsync(_ring, from), Sender,
                    success: reply => new SendResponse(reply.Encode()), failure: _ => new RefuseRequest("busy"));
                break;
            case ForwardRead read:
                Context.System.EventStream.Publish(new ReadForwarded(read, Sender));
                break;
            case GetLogRange range:
                Pass(range.Shard, from, request);
                break;
            case GetStage get:
                Answer(Stage(get.Generation, from));
                break;
            case GetBlob or PutBlob or BlobsRequest:
                _blobs.Forward(new RemoteRequest(from, request) { Lent = message.Lent });
                break;
            case AcquireAtomLock or ReleaseAtom:
                _claims.Forward(new RemoteRequest(from, request));
                break;
            case FencedAppend fenced when fenced.View == _ring.View:
                Pass(fenced.Append.Shard, from, fenced);
                break;
            case FencedAppend or AppendBatches:
                Answer(new HgRefused(HgRefusal.Unavailable, "this replica has a different set of active members"));
                break;
            // A signature says that the entry has all that the signer ever acknowledged.
            case ProposeEntry when !_rounds.IsTrusted:
                Answer(new HgRefused(HgRefusal.Unavailable, "this replica is catching up"));
                break;
            case GetBatches batches:
                Pass(batches.Shard, from, request);
                break;
            case GetSnapshotPage past:
                Pass(past.Shard, from, request);
                break;
            case ProposeEntry propose:
                Pass(propose.Shard, from, request);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    });

    // Writes and consistent reads of this node.
    void Reads()
    {
        Receive<WriteOps>(write =>
        {
            if (ReadOnly is { } refusal) Sender.Tell(refusal);
            else _rounds.Write(write, Sender);
        });
        Receive<WriteDespiteFence>(exempt => _rounds.Write(exempt.Write, Sender));
        Receive<StoreBlob>(store =>
        {
            if ((_ring.IsStranger ? QuorumReadCoordinator.NotMember : ReadOnly) is { } refusal) Sender.Tell(refusal);
            else _blobs.Forward(store);
        });
        Receive<ReadBlob>(_blobs.Forward);
        Receive<LockAtom>(_claims.Forward);
        Receive<UnlockAtom>(_claims.Forward);
        Receive<SyncShards>(_ => _rounds.Ask(null, Sender));
        Receive<SyncUnlessLagging>(static sync => sync.KnowsOfLag, _ => Sender.Tell(_rounds.Lag));
        Receive<SyncUnlessLagging>(_ => _rounds.Ask(null, Sender, canForward: true));
        Receive<HedgeRead>(_ => _rounds.Hedge());
        Receive<CatchUpLate>(_rounds.OnLate);
        Receive<AskReplica>(ask => _rounds.AskReplica(ask, Sender));
        Receive<NextRound>(_ => _rounds.Begin());
        Receive<ReplicaStateReceived>(_rounds.OnVersions);
        Receive<CaughtUp>(_rounds.OnCaughtUp);
        Receive<BaselineRead>(_rounds.OnBaseline);
        Receive<GetBaseline>(_ => Sender.Tell(_rounds.Baseline));
        Receive<CheckReplication>(check => Sender.Tell(_barrier.Check(check.Ticket, Serving.Placement, _ring)));
        Receive<AwaitReplicated>(request
            => Background.Pipe(() => _barrier.AwaitMajorityAsync(_system, Serving.Placement, _ring), Sender));
        Receive<SnapshotAdopted>(_ => _barrier.Reset());
        Receive<ReplicationBarrier.StepEnded>(_barrier.On);
        Receive<StateVerdict>(_ => CatchUpIfBehind());
        Receive<CatchUpDue>(_ => CatchUpIfBehind());
    }

    void CatchUpIfBehind()
    {
        if (_rounds.CatchUpIfBehind())
            Timers.StartSingleTimer(nameof(CatchUpDue), new CatchUpDue(), CatchUpEvery);
    }

    // The shards' lifecycle. Messages from retired shards are ignored.
    void HandleLifecycle()
    {
        Receive<ShardStatus>(message => Of(message.Shard)?.OnHeld(message.Shard, message.Tips));
        Receive<ShardRecovered>(message =>
        {
            Of(message.Shard)?.OnRecovered(message, _ring.Known);
            // It may have stopped before it could report a snapshot.
            _barrier.Reset();
            _rounds.Begin();
        });
        Receive<ShardStopped>(message =>
        {
            if (_ending.Remove(message.Shard, out var host))
                host.Dispose();
            if (Of(message.Shard) is { } shards
                && shards.OnStopped(message.Shard, Clock.Steady(Context.System), shards == _next) is { } later)
                Timers.StartSingleTimer($"start {message.Shard}", new StartAgain(message.Shard), later);
            _rounds.OnStopped(message.Shard);
        });
        Receive<StartAgain>(message => Of(message.Shard)?[message.Shard].Start());
        Receive<LeaseNotice>(notice => Of((uint)notice.Shard.Number)?.OnLease(notice));
    }

    void OnPeerUp(PeerId peer)
    {
        if (_ring.MemberOf(peer) is not { } member)
            return;
        foreach (var shards in Both)
            shards.Tell(new PeerUp(member));
        _rounds.AskVersions(member);
    }

    void Facts()
    {
        Receive<PeerConnected>(message => OnPeerUp(message.Peer));
        Receive<PeerCleared>(message => OnPeerUp(message.Peer));
        Receive<SetMembers>(message =>
        {
            _ring = new ReplicaRing(_settings.Signer.PublicKey, _settings.CurrentMembers = message);
            foreach (var child in (IActorRef[])[_blobs, _claims, _resharding])
                child.Tell(message);
            foreach (var shards in Both)
                shards.Tell(message);
            CatchUpIfBehind();
        });
        Receive<ShardPlan>(plan => _resharding.Tell(_reshard.Plan = plan));
        Receive<HeadChanged>(OnHead);
        Receive<ChainRecovered>(message => Serving.Entries.Replace(message.Entries));
        Receive<ShardEntryList>(OnEntries);
        Receive<ProveStorage>(message =>
        {
            if (Serving.Entries.Find(message.Entry.ShardId) is { } shard)
                shard.Tell(message, Sender);
            else
                Sender.Tell(new StorageMissing(message.Frame, message.Entry.ShardId, "no such shard"));
        });
        Receive<WatchAtom>(message =>
        {
            if (Of(message.Watcher) is { } shards)
                shards[shards.Placement.ShardOf(message.Key.Id.Data)].Tell(message);
        });
        Receive<AtomVisibility>(message => Of(message.Watcher)?[message.Watcher].Tell(message));
        Receive<SubscribeAtoms>(message =>
        {
            _subscriptions.RemoveAll(known => known.Subscriber.Equals(message.Subscriber));
            _subscriptions.Add(message);
            Serving.Subscribers.Add(message);
        });
        Receive<InitialAtomsSent>(message =>
        {
            Serving.Subscribers.OnTold(message);
            _rounds.Begin();
        });
    }

    void OnEntries(ShardEntryList message)
    {
        // An answer from before the newest head lacks that head's entries, so the next head asks again.
        if (message.Frame < _head)
            Serving.Entries.AreTold = false;
        else
            Serving.Entries.Replace(message.Items.Select(item => item.Committed));
    }

    void OnHead(HeadChanged message)
    {
        _head = message.Head.Number;
        foreach (var committed in message.Applied.SelectMany(frame => frame.Committed))
            Serving.Entries.Add(committed);
        // Entries of an abandoned branch are not reverted individually, and recovered ones may have been published
        // before this actor subscribed. In both cases fetch the current entries.
        if ((message.Undone.Count > 0 || !Serving.Entries.AreTold) && _settings.Chain is not null)
            Background.Pipe(
                () => _settings.Chain.Ask<ShardEntryList>(GetShardEntries.Instance, _settings.RequestDeadline), Self,
                failure: _ => new ReplicaStateReceived(0, default, null));
        // A node that is syncing the chain passes through old heads.
        if (Clock.Now(Context.System) - message.Head.Timestamp > HeadAgeMax)
            return;
        // Shards that the chain has replaced are not compacted, because resharding still reads them.
        // A learner proposes no entries and compacts nothing.
        if (_rounds.IsTrusted && !(_reshard.Plan?.Placement.Generation > Serving.Placement.Generation))
            Serving.Tell(
                new FrameReached(_head, _reshard.Plan?.Placement == Serving.Placement && _reshard.Plan.IsClosing));
        // Anti-entropy with one replica per frame finds lost messages within a few frames.
        if (_ring.Sources.Count > 0)
            _rounds.AskVersions(_ring.Sources[(int)(_head % (ulong)_ring.Sources.Count)]);
    }

    void Queries()
    {
        Receive<FindStandings>(message => Background.Pipe(
            () => RegionQueries.StandingsAsync([.. Both.SelectMany(static shards
            => shards.Placement.Numbers.Select(one => shards.IsUp(one) ? shards[one].Actor : null))], message,
            (int)Serving.Placement.ShardCount), Sender));
        Receive<GetDiskSpace>(_blobs.Forward);
        Receive<BlobQuery>(_blobs.Forward);
        Receive<BlobsUnheld>(message => Serving.Tell(message));
        Receive<BlobsReleased>(_sweeper.Forward);
        Receive<SweepSoon>(_sweeper.Forward);
        Receive<ReleaseOrphans>(_sweeper.Forward);
        Receive<FindHolders>(message => Read(message.Shard, message));
        Receive<GetAtomMap>(message => Read(message.Shard, message));
        Receive<GetShards>(message => Background.Pipe(() => RegionQueries.InfosAsync(Serving.Placement,
            [.. Serving.Placement.Numbers.Select(one => Serving.IsThere(one) ? Serving[one].Actor : null)]), Sender));
        Receive<ListAtoms>(message =>
        {
            var asked = Serving.Placement.Numbers.Where(one => (message.ShardId ?? one) == one && Serving.IsThere(one));
            Background.Pipe(
                () => RegionQueries.AtomsAsync([.. asked.Select(one => (one, Serving[one].Actor))], message), Sender);
        });
        Receive<GetShardChange>(_ => Sender.Tell(_reshard.Progress(Serving.Placement, _stage, _head)));
        Receive<ChangeShards>(message => Background.Pipe(() => ReshardRequest.MeasureAsync(Self, message), Self, Sender,
            failure: _
                => new ReshardRequest.Measured(message.IsSplit, new ShardsStay("the shards are busy", "try again"))));
        Receive<ReshardRequest.Measured>(message
            => Background.Pipe(() => _reshard.AskAsync(message, _reshard.Progress(Serving.Placement, _stage, _head),
                _ring.Members.Contains(_settings.Signer.PublicKey), _head), Sender));
    }

    void Read(uint shard, object question)
    {
        if (Serving.Placement.Has(shard)) Serving[shard].Tell(question, Sender);
        else Sender.Tell(new ShardRedirect(Serving.Placement));
    }

    void Pass(uint shard, Bytes32 from, HgRequest request)
    {
        if (Of(shard) is { } shards && !(shards == Serving && _rounds.IsClosed))
            shards[shard].Tell(new RemoteRequest(from, request), Sender);
        else
            Answer(new HgRefused(HgRefusal.NoSuchShard, ""));
    }

    // A recovering shard would report less than it holds.
    HgRefused? Refusal(uint generation)
        => generation != Serving.Placement.Generation || _rounds.IsClosed
            ? new HgRefused(HgRefusal.NoSuchShard, "this replica does not serve that generation of shards")
            : Serving.Recovered < Serving.Placement.ShardCount ? new HgRefused(HgRefusal.Unavailable, "starting")
            : null;

    HgReply Versions(uint generation)
        => Refusal(generation)
            ?? (HgReply)new VersionsReply([.. Serving.Placement.Numbers.Select(one => (one, Serving.HeldBy(one)!))
                .Where(static pair => !pair.Item2.IsEmpty)]);

    HgReply Stage(uint generation, Bytes32 asker)
    {
        if (generation < Serving.Placement.Generation)
            return new StageReply(ReshardingStage.Settled, HasYours: false);
        if (Both.FirstOrDefault(one => one.Placement.Generation == generation) is not { } shards)
            return new StageReply(ReshardingStage.Copying, HasYours: false);
        if (_reshard.Plan is not { } plan || shards.Recovered < shards.Placement.ShardCount)
            return new HgRefused(HgRefusal.Unavailable, "starting");
        return new StageReply(
            shards != Serving ? _stage : plan.HasSettled(generation)
                ? ReshardingStage.Settled : ReshardingStage.Serving,
            shards.Placement.Numbers.Any(one => shards.HeldBy(one)![asker] > 0));
    }

    void Answer(HgReply reply) => Sender.Tell(new SendResponse(reply.Encode()));

    sealed record StartAgain(uint Shard);

    sealed record NextRound;

    sealed record CatchUpDue;

    sealed record ReshardingStopped;

    sealed record RestartResharding;
}
