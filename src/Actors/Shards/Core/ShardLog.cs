using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>What the shards write to the log.</summary>
static class ShardLog
{
    public static void Merged(IActorContext context, ShardName shard, Bytes32 author, Bytes32 peer, int ops)
        => context.GetLogger().Warning(
            "shard {0}: repaired the forked log of {1}: adopted the branch of {2} and kept {3} operations of this one",
            shard.Number, author.ToShortString(), peer.ToShortString(), ops);

    public static void Copied(IActorContext context, ShardName shard, Bytes32 peer, int ops)
        => context.GetLogger().Info("shard {0}: caught up from a snapshot of {1} and kept {2} operations that it lacks",
            shard.Number, peer.ToShortString(), ops);

    public static void Forked(IActorContext context, ShardName shard, Bytes32 author, Bytes32 peer)
        => context.GetLogger().Warning("shard {0}: {1} has another branch of the log of {2}; merging them",
            shard.Number, peer.ToShortString(), author.ToShortString());

    public static void SnapshotRejected(IActorContext context, ShardName shard, Bytes32 peer)
        => context.GetLogger().Warning("shard {0}: the snapshot from {1} is not what the members signed",
            shard.Number, peer.ToShortString());

    public static void FlushFailed(IActorContext context, ShardName shard, Exception fault)
        => context.GetLogger().Warning("shard {0}: the flush to disk failed, so its atoms stay in memory for now: {1}",
            shard.Number, fault.Message);

    public static void NotCompacted(IActorContext context, ShardName shard, string reason)
        => context.GetLogger().Warning("shard {0}: its journal cannot be compacted now: {1}", shard.Number, reason);

    public static void Stopped(IActorContext context, uint shard)
        => context.GetLogger().Error("shard {0} failed three times in a minute and stays stopped", shard);

    public static void UpdateRefused(IActorContext context, ShardName shard, string reason)
        => context.GetLogger().Info("shard {0}: the chain refused its entry: {1}", shard.Number, reason);

    public static void ContentIncomplete(IActorContext context, ShardName shard, string reason)
        => context.GetLogger().Warning("shard {0}: its content cannot be hashed: {1}", shard.Number, reason);

    public static void ReshardingStarted(IActorContext context, ShardPlacement from, ShardPlacement to)
        => context.GetLogger().Info("resharding from {0} to {1} shards", from.ShardCount, to.ShardCount);

    public static void ReshardingDelayed(IActorContext context, string reason)
        => context.GetLogger().Info("resharding is delayed and will be retried: {0}", reason);

    public static void ReshardingFinished(IActorContext context, ShardPlacement to)
        => context.GetLogger().Info("shards {0} to {1} are now serving", to.First, to.First + to.ShardCount - 1);

    public static void NotSwept(IActorContext context, string reason)
        => context.GetLogger().Warning("cannot delete unreferenced blobs; a later sweep will retry: {0}", reason);
}
