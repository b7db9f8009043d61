using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Rollback;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Runs quorum reads (<see cref="SyncRound"/>) one at a time for the waiting callers, and admits writes to
/// their shards. Part of the region's actor.</summary>
/// <param name="state">The shards that serve, and who else holds them.</param>
/// <param name="retryIn">Schedules another call of <see cref="Begin"/>.</param>
sealed class QuorumReadCoordinator(
    ShardSettings settings, IActorContext context, Func<(ShardGeneration Shards, ReplicaRing Ring)> state,
    Action<TimeSpan> retryIn)
{
    /// <summary>Fails fast on a non-member, whose requests every member would refuse.</summary>
    public static readonly ShardFailed NotMember = new(ShardFault.NoQuorum,
        "this node is not a member of its network, so the members would refuse the request; run `quil shard join`");

    /// <summary>Callers that wait; more are refused.</summary>
    const int AskersMax = 4096;

    const string BaselineNote = "read-members";

    static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>A catch-up that takes longer than this and two round trips is slower than forwarding a read.</summary>
    static readonly TimeSpan LagAfter = TimeSpan.FromMilliseconds(250);

    /// <summary>How long after its deadline a write that waited for its shard is still done.</summary>
    static readonly TimeSpan LateWriteMax = Deadlines.Sync - Deadlines.Replica;

    readonly HgClient _client = new(settings.Net, settings.RequestDeadline);
    readonly List<RoundWaiter> _askers = [];
    readonly List<RoundWaiter> _held = [];
    readonly RollbackStatus _rollback = RollbackStatus.Of(context.System);
    readonly DistanceStatus _distance = DistanceStatus.Of(context.System);
    readonly RoundTrips _roundTrips = new();
    readonly ReadFanOut _fanOut = new();

    /// <summary>The members at the newest successful round, also across restarts; null if unknown. After
    /// several changes of the members, a first read without it needs all of them.</summary>
    IReadOnlyList<Bytes32>? _baseline;
    SyncRound? _round;
    long _rounds;
    bool _isSynced;
    bool _holdsWrites;
    bool _isHedgeScheduled;

    public int Waiting => _askers.Count + _held.Count;

    /// <summary>The number of the round that runs.</summary>
    public long? Open => _round?.Number;

    /// <summary>True during a resharding cutover, when neither generation serves.</summary>
    public bool IsClosed { get; private set; }

    public bool IsTrusted => _rollback.Verdict.IsTrusted(StateParts.Shards);

    /// <summary>Null while a shard reads its journal.</summary>
    public ReplicaState? OwnState
        => Shards.Tips is { } tips ? new ReplicaState(Ring.View, IsTrusted, MissedChanges <= 1, tips) : null;

    /// <summary>The answer to <see cref="GetBaseline"/>.</summary>
    public BaselineRead Baseline => new(_baseline ?? (MissedChanges == 0 ? Ring.Members : []));

    int MissedChanges => _baseline is not null ? QuorumView.Distance(_baseline, Ring.Members)
        : QuorumView.DistanceMax(settings.Members, Ring.Members, Ring.Known.Guests.Concat(Ring.Known.Former));

    ShardGeneration Shards => state().Shards;

    ReplicaRing Ring => state().Ring;

    Instant Now => Clock.Steady(context.System);

    public ShardsLag Lag => new(_roundTrips.NearestFirst(Ring.Others));

    /// <summary>Answer: <see cref="BaselineRead"/>.</summary>
    public void ReadBaseline() => Background.Pipe(() => HashNotes.ReadAsync(settings.Blobs, BaselineNote), context.Self,
        success: members => new BaselineRead(members));

    public void OnBaseline(BaselineRead read)
    {
        if (read.Members.Count > 0)
            _baseline ??= read.Members;
    }

    public void Write(WriteOps write, IActorRef sender)
    {
        if (!Shards.Placement.Has(write.Shard))
            sender.Tell(new ShardRedirect(Shards.Placement));
        else if (_isSynced && IsTrusted && !_holdsWrites && Shards.IsUp(write.Shard))
            Shards[write.Shard].Tell(write, sender);
        else
            // Do a quorum read first: the shard may be restarting, and a node that lost its disk must not reuse
            // sequence numbers.
            Ask(write, sender);
    }

    /// <param name="write">Null for a read.</param>
    public void Ask(WriteOps? write, IActorRef sender, bool canForward = false)
    {
        if (Ring.IsStranger)
            sender.Tell(NotMember);
        else if (canForward && _round is { IsLate: true })
            sender.Tell(Lag);
        else if (Waiting >= AskersMax)
            sender.Tell(new ShardFailed(ShardFault.Busy, $"{AskersMax} requests are already waiting for a quorum"));
        else
        {
            (write is not null && _holdsWrites ? _held : _askers)
                .Add(new RoundWaiter(sender, write, Now + settings.QuorumDeadline) { CanForward = canForward });
            Begin();
        }
    }

    /// <summary>Starts a round that no client asked for, if this node is a learner or the members have changed.
    /// </summary>
    /// <returns>Whether it needs one.</returns>
    public bool CatchUpIfBehind()
    {
        if (_rollback.Verdict.Check != StateCheck.Confirmed || Ring.IsStranger)
            return false;
        if (IsTrusted && MissedChanges == 0)
            return false;
        if (_round is null && _askers.Count == 0)
            _askers.Add(new RoundWaiter(ActorRefs.Nobody, null, Now));
        Begin();
        return true;
    }

    public void HoldWrites(bool isHeld)
    {
        if (_holdsWrites = isHeld || IsClosed)
            return;
        _askers.AddRange(_held);
        _held.Clear();
        Begin();
    }

    /// <summary>Holds all callers until <see cref="Reopen"/>.</summary>
    public void Close()
    {
        _askers.AddRange(_round?.Askers ?? []);
        (_round, IsClosed, _holdsWrites) = (null, true, true);
    }

    /// <summary>Resumes with the new shards. Callers get fresh deadlines, because the other members cut over at about
    /// the same time.</summary>
    public void Reopen()
    {
        RoundWaiter[] all = [.. _askers, .. _held];
        _askers.Clear();
        _held.Clear();
        (IsClosed, _holdsWrites, _isSynced) = (false, false, false);
        foreach (var (sender, write, _) in all)
        {
            if (write is null) Ask(null, sender);
            else Write(write, sender);
        }
    }

    public void Begin()
    {
        if (_round is not null || _askers.Count == 0 || IsClosed || !Shards.Subscribers.AreTold || !Shards.AreUp)
            return;
        var verdict = _rollback.Verdict;
        if (verdict.Check != StateCheck.Confirmed)
        {
            AwaitConfirmation(verdict.Check);
            return;
        }
        _round = new SyncRound(++_rounds, [.. _askers],
            new QuorumRead(settings.Signer.PublicKey, OwnState!, Ring.Members), Ring.Members, verdict.Episode);
        _askers.Clear();
        AskForRound(_fanOut.Begin(Ring.Others, Now));
        if (_fanOut.CanHedge && !_isHedgeScheduled)
        {
            _isHedgeScheduled = true;
            context.System.Scheduler.ScheduleTellOnce(
                ReadFanOut.HedgeAfter, context.Self, new HedgeRead(), context.Self);
        }
        if (_round.IsDone)
            End(true);
    }

    public void Hedge()
    {
        _isHedgeScheduled = false;
        if (_round is not null)
            AskForRound(_fanOut.Hedge());
    }

    void AskForRound(Bytes32[] members)
    {
        foreach (var member in members)
            AskVersions(member, _round!.Number);
    }

    // Reading the chain's journal after a start may take longer than hearing from a majority.
    void AwaitConfirmation(StateCheck check)
    {
        var (now, isStarting) = (Now, check == StateCheck.Pending);
        bool IsLate(RoundWaiter asker) => now >= asker.Deadline + (isStarting ? LateWriteMax : TimeSpan.Zero);
        foreach (var asker in _askers.Where(IsLate))
        {
            asker.Sender.Tell(new ShardFailed(ShardFault.NoQuorum, isStarting
                ? "this node does not know the current members yet; see `quil status`"
                : $"no majority of the {Ring.Members.Count} replicas answered; see `quil node peers`"));
        }
        _askers.RemoveAll(IsLate);
        if (_askers.Count > 0)
            retryIn(RetryAfter);
    }

    /// <summary>Answer: <see cref="ReplicaStateReceived"/>.</summary>
    /// <param name="round">0 for none.</param>
    public void AskVersions(Bytes32 member, long round = 0)
    {
        var (generation, system, asked) = (Shards.Placement.Generation, context.System, Now);
        Background.Pipe(() => _client.AskAsync(member, new GetReplicaState(generation)), context.Self,
            success: reply => new ReplicaStateReceived(round, member, reply as ReplicaState, generation)
            {
                Took = Clock.Steady(system) - asked,
            });
    }

    public void AskReplica(AskReplica ask, IActorRef sender)
    {
        var region = context.Self;
        Background.Pipe(() => _client.AskAsync(ask.Member, ask.Request, ask.Within), sender, success: reply =>
        {
            // A silent member is asked last from now on.
            if (reply is null)
                region.Tell(new ReplicaStateReceived(0, ask.Member, null) { Took = ask.Within }, ActorRefs.NoSender);
            return reply ?? new HgRefused(HgRefusal.Unavailable, "no answer");
        });
    }

    public void OnVersions(ReplicaStateReceived message)
    {
        if (message.Took is { } took)
        {
            _roundTrips.Add(message.Member, message.State is null ? null : took);
            _distance.Distance = _roundTrips.ToMajority(settings.Signer.PublicKey, Ring.Members);
        }
        var shards = Shards;
        if (message.State is { } told && message.Generation == shards.Placement.Generation && !IsClosed)
        {
            foreach (var (one, tips) in shards.Placement.Numbers.Zip(told.Shards))
            {
                // Most answers to reads repeat what the shard knows. Anti-entropy always reaches it.
                var versions = new PeerVersions(message.Member, tips, told.View);
                if (shards.TakeNews(one, versions) || message.Round == 0)
                    shards[one].Tell(versions);
            }
        }
        if (_round is null || _round.Number != message.Round)
            return;
        if (_round.Read.OnAnswer(message.Member, message.State))
        {
            foreach (var (index, shard) in shards.Placement.Numbers.Index())
            {
                LogEnd[] target = [.. _round.Read.EndsOf(index).Where(end => !shards.HeldLately(shard, end))];
                if (target.Length == 0)
                    continue;
                if (!shards.IsUp(shard))
                {
                    End(false);
                    return;
                }
                _round.CatchingUp.Add(shard);
                shards[shard].Tell(new CatchUp(_round.Number, target, settings.SyncDeadline));
            }
            if (!_round.IsDone)
                context.System.Scheduler.ScheduleTellOnce(_distance.Distance.TimeFor(2, LagAfter), context.Self,
                    new CatchUpLate(_round.Number), context.Self);
        }
        AskForRound(_fanOut.OnAnswer(message.Member, _round.Read.IsReached));
        if (_round.IsDone) End(true);
        else if (_round.Read.HasFailed) End(false);
    }

    public void OnLate(CatchUpLate message)
    {
        if (_round is null || _round.Number != message.Round)
            return;
        _round.IsLate = true;
        foreach (var asker in _round.Askers.Concat(_askers).Where(static one => one.CanForward))
            asker.Sender.Tell(Lag);
        _round.Askers.RemoveAll(static one => one.CanForward);
        _askers.RemoveAll(static one => one.CanForward);
    }

    public void OnCaughtUp(CaughtUp message)
    {
        if (_round is null || _round.Number != message.Round)
            return;
        _round.CatchingUp.Remove(message.Shard);
        if (!message.Reached) End(false);
        else if (_round.IsDone) End(true);
    }

    /// <summary>Fails the round if it is waiting for the stopped shard.</summary>
    public void OnStopped(uint shard)
    {
        if (_round?.CatchingUp.Remove(shard) == true)
            End(false);
    }

    void End(bool reached)
    {
        var (now, shards) = (Now, Shards);
        var failed = new ShardFailed(ShardFault.NoQuorum, _round!.Read.IsReached
            ? "this node is still catching up with the other replicas; try again or ask another node"
            : _round.Read.Obstacle);
        // A loss that was detected meanwhile means that this node counted itself wrongly.
        reached &= _round.Episode == _rollback.Verdict.Episode;
        if (reached && (_baseline is null || QuorumView.Distance(_baseline, _round.Members) > 0))
            Background.Run(() => HashNotes.KeepAsync(settings.Blobs, BaselineNote, _round.Members));
        if (reached)
            (_isSynced, _baseline) = (true, _round.Members);
        if (reached && !IsTrusted)
            _rollback.CaughtUp(StateParts.Shards, _round.Episode);
        foreach (var asker in _round.Askers)
        {
            if (!reached && now < asker.Deadline) _askers.Add(asker);
            // The writer timed out long ago, so the write must not take effect now.
            else if (!reached || (asker.Write is not null && now >= asker.Deadline + LateWriteMax))
                asker.Sender.Tell(failed);
            else if (asker.Write is not null && _holdsWrites) _held.Add(asker);
            else if (asker.Write is { } write && !shards.IsUp(write.Shard)) _askers.Add(asker);
            else if (asker.Write is null && !shards.Subscribers.AreTold) _askers.Add(asker);
            else if (asker.Write is { } ready) shards[ready.Shard].Tell(ready, asker.Sender);
            else asker.Sender.Tell(new ShardsSynced());
        }
        _round = null;
        if (reached) Begin();
        else if (_askers.Count > 0) retryIn(RetryAfter);
    }
}
