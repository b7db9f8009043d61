using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Changeover;

namespace QuilActors.Actors.Shards;

/// <summary>Asks /user/shards whether they are being split or merged. Answer: <see cref="ShardChange"/>.</summary>
public sealed record GetShardChange;

/// <summary>To /user/shards: ask the chain for twice, or half, as many. Answer: <see cref="ShardChange"/> once the wish
/// is on its way, or <see cref="ShardsStay"/>.</summary>
public sealed record ChangeShards(bool IsSplit);

/// <param name="Reason">Why.</param>
/// <param name="Hint">What to do.</param>
public sealed record ShardsStay(string Reason, string Hint);

/// <summary>The steps of a split or a merge, as a node sees them.</summary>
public enum ShardChangeStep
{
    /// <summary>None is under way.</summary>
    Steady,

    /// <summary>This node has asked for it, or a frame has the wish that is not final yet.</summary>
    Asked,

    /// <summary>The old shards make their last entries, which must be final.</summary>
    Closing,

    /// <summary>The new shards are filled from the old ones, which still serve.</summary>
    Copying,

    /// <summary>They are; the node waits for the other members, and changes over with them.</summary>
    Switching,

    /// <summary>They serve, and make their first entries.</summary>
    Settling,
}

/// <param name="Now">The shards that serve at this node.</param>
/// <param name="Goal">Those that will; the same ones where nothing is under way.</param>
/// <param name="Step">How far it is.</param>
public sealed record ShardChange(ShardPlacement Now, ShardPlacement Goal, ShardChangeStep Step);

// From the actor of the changeover to the region. Each may come again.

/// <summary>These shards serve from now on, and all others end.</summary>
sealed record ServeShards(ShardPlacement Placement);

/// <summary>Run these beside those that serve. They take in batches, and nobody reads them.</summary>
sealed record PrepareShards(ShardPlacement Placement);

/// <summary>Whether new writes wait.</summary>
sealed record HoldWrites(bool IsHeld);

/// <summary>What other members are told of this one.</summary>
sealed record StageReached(ChangeoverStage Stage);

/// <summary>The shards that serve take in nothing any more, and no read is answered from them. It is passed on to
/// each.</summary>
sealed record CloseShards;

/// <summary>A question for a shard of either generation.</summary>
sealed record ToShard(uint Shard, object Question);

// To a shard.

/// <summary>Answer: <see cref="ShardStanding"/>.</summary>
sealed record GetStanding;

/// <param name="Versions">All that it holds.</param>
/// <param name="Past">What it does not hold batch by batch.</param>
/// <param name="OpenWrites">Of this node, without an answer yet.</param>
sealed record ShardStanding(VersionVector Versions, VersionVector Past, int OpenWrites);

/// <summary>A page of its base; see <see cref="Heritage"/>. Answer: <see cref="Inherited"/>, for the last one after the
/// journal's commit; or <see cref="ShardFailed"/> when it is not the next one.</summary>
/// <param name="Number">From 0, which begins anew.</param>
sealed record TakeBase(uint Number, ShardPast Page, bool IsLast);

/// <summary>Ops that an old shard has behind its last entry. Answer: <see cref="Inherited"/> after the journal's
/// commit.</summary>
sealed record CarryOps(ShardPast Page);

sealed record Inherited;

/// <summary>A page of a base was added up.</summary>
sealed record BaseGathered(TakeBase Taken, PastGatherer Gatherer, IActorRef ReplyTo);
