using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>To /user/shards, repeatedly: which replicas hold all that was acknowledged before this ticket was first
/// sent? Answer: <see cref="ReplicationProgress"/>.</summary>
sealed record CheckReplication(object Ticket);

/// <param name="Holders">Empty until this node has caught up itself.</param>
sealed record ReplicationProgress(object Ticket, IReadOnlyList<Bytes32> Holders) : IDeadLetterSuppression;

/// <summary>To /user/shards: wait until a majority has every batch that this node has now, including unacknowledged
/// ones. Every later quorum read then sees what this node has read. Answer: whether that happened in time.</summary>
sealed record AwaitReplicated : IShardRequest<bool>;

/// <summary>Answers <see cref="CheckReplication"/>. The target is fixed by one quorum read, so that it is reached
/// although writes go on. Part of the region's actor.</summary>
sealed class ReplicationBarrier(ShardSettings settings, IActorRef region, QuorumReadCoordinator rounds)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    readonly HgClient _client = new(settings.Net, settings.RequestDeadline);
    (object Ticket, ShardPlacement Placement, ulong View)? _current;
    IReadOnlyList<Bytes32> _holders = [];
    ReplicaState? _target;
    long _steps;
    bool _isBusy;

    Bytes32 Own => settings.Signer.PublicKey;

    public ReplicationProgress Check(object ticket, ShardPlacement placement, ReplicaRing ring)
    {
        if (!Equals(_current, (ticket, placement, ring.View)))
            (_current, _target, _holders, _isBusy) = ((ticket, placement, ring.View), null, [], false);
        if (!_isBusy)
        {
            (var step, _isBusy) = (++_steps, true);
            Background.Pipe(() => _target is { } target ? PollAsync(target, placement, ring) : ReadAsync(), region,
                success: holders => new StepEnded(step, holders), failure: _ => new StepEnded(step, null));
        }
        return new ReplicationProgress(ticket, _holders);
    }

    /// <summary>The target may name batches that the repair of a fork has replaced: the next check reads a new one.
    /// </summary>
    public void Reset() => _current = null;

    public void On(StepEnded ended)
    {
        if (ended.Number != _steps)
            return;
        (_isBusy, _holders) = (false, ended.Holders ?? []);
        if (ended.Holders is not null)
            _target ??= rounds.OwnState;
    }

    /// <summary>The answer to <see cref="AwaitReplicated"/>.</summary>
    public async Task<bool> AwaitMajorityAsync(ActorSystem system, ShardPlacement placement, ReplicaRing ring)
    {
        if (rounds.IsClosed || rounds.OwnState is not { IsTrusted: true } target)
            return false;
        var needed = (ring.Members.Count / 2) + (ring.Members.Contains(Own) ? 0 : 1);
        var (deadline, isOver) = (Clock.Steady(system) + Deadlines.Write, false);
        var isReached = await new Quorum(needed, [.. ring.Others.Select(CatchesUpAsync)]).Reached;
        Volatile.Write(ref isOver, true);
        return isReached;

        async Task<bool> CatchesUpAsync(Bytes32 member)
        {
            while (!Volatile.Read(ref isOver) && Clock.Steady(system) < deadline)
            {
                if (await HasBatchesAsync(member, target, placement))
                    return true;
                await system.Delay(PollInterval);
            }
            return false;
        }
    }

    /// <summary>The answer to <see cref="GetBlockBacklog"/>.</summary>
    public async Task<HgReply> BacklogAsync(ReplicaRing ring, Bytes32 asker)
        => await region.Ask<object>(new CountMissingBlocks([.. ring.Members.Union([asker])]), settings.RequestDeadline)
            is MissingBlockCount count
            ? new BlockBacklog((uint)count.Missing)
            : new HgRefused(HgRefusal.Unavailable, "starting");

    async Task<IReadOnlyList<Bytes32>?> ReadAsync()
        => await region.Ask<object>(new SyncShards(), Deadlines.Shards) is ShardsSynced ? [] : null;

    async Task<IReadOnlyList<Bytes32>?> PollAsync(ReplicaState target, ShardPlacement placement, ReplicaRing ring)
    {
        if (await BacklogAsync(ring, Own) is not BlockBacklog { Blocks: 0 })
            return [];
        // Batches first: they may name further blocks.
        var hold = await Task.WhenAll(ring.Others.Select(async member
            => await HasBatchesAsync(member, target, placement)
                && await _client.AskAsync(member, new GetBlockBacklog()) is BlockBacklog { Blocks: 0 }));
        return [Own, .. ring.Others.Where((_, index) => hold[index])];
    }

    // A longer log contains the target only if it is on this replica's branch, so this replica catches up with it.
    async Task<bool> HasBatchesAsync(Bytes32 member, ReplicaState target, ShardPlacement placement)
    {
        if (await _client.AskAsync(member, new GetReplicaState(placement.Generation))
            is not ReplicaState { IsTrusted: true } state || !state.Covers(target))
            return false;
        region.Tell(new ReplicaStateReceived(0, member, state, placement.Generation), ActorRefs.NoSender);
        var verified = await Task.WhenAll(placement.Numbers.Select(async (shard, index) =>
        {
            LogEnd[] ahead = [.. state.Shards[index].Ends.Except(target.Shards[index].Ends)];
            return ahead.Length == 0 || await region.Ask<object>(
                new ToShard(shard, new VerifyLogs(ahead, settings.RequestDeadline)), Deadlines.Shards)
                is CaughtUp { Reached: true };
        }));
        return !verified.Contains(false);
    }

    /// <param name="Holders">Null if the step failed.</param>
    public sealed record StepEnded(long Number, IReadOnlyList<Bytes32>? Holders) : IDeadLetterSuppression;
}
