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

    public static void PastRefused(IActorContext context, ShardName shard, Bytes32 peer)
        => context.GetLogger().Warning("shard {0}: what {1} gave as its past is not what the members signed",
            shard.Number, peer.ToShortString());

    public static void NotShelved(IActorContext context, ShardName shard, Exception fault)
        => context.GetLogger().Warning("shard {0}: its atoms stay in memory for now: {1}", shard.Number, fault.Message);

    public static void Stopped(IActorContext context, uint shard)
        => context.GetLogger().Error("shard {0} failed three times in a minute and stays stopped", shard);

    public static void UpdateRefused(IActorContext context, ShardName shard, string reason)
        => context.GetLogger().Info("shard {0}: the chain refused its entry: {1}", shard.Number, reason);

    public static void ContentIncomplete(IActorContext context, ShardName shard, string reason)
        => context.GetLogger().Warning("shard {0}: its content cannot be hashed: {1}", shard.Number, reason);

    public static void ChangeoverBegins(IActorContext context, ShardPlacement from, ShardPlacement to)
        => context.GetLogger().Info("{0} shards are filled from the {1} that serve", to.ShardCount, from.ShardCount);

    public static void ChangeoverWaits(IActorContext context, string reason)
        => context.GetLogger().Info("the split or merge of the shards waits: {0}", reason);

    public static void ChangedOver(IActorContext context, ShardPlacement to)
        => context.GetLogger().Info("shards {0} to {1} serve now", to.First, to.First + to.ShardCount - 1);

    public static void NotSwept(IActorContext context, string reason)
        => context.GetLogger().Warning("blobs that nothing needs stay on the disk for now: {0}", reason);
}
