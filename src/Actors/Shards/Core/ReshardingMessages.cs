using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Resharding;

namespace QuilActors.Actors.Shards;

/// <summary>Asks /user/shards for the resharding status. Answer: <see cref="ShardChange"/>.</summary>
sealed record GetShardChange;

/// <summary>To /user/shards: request resharding to twice or half as many shards. Answer: <see cref="ShardChange"/> once
/// the request is submitted to the chain, or <see cref="ShardsStay"/>.</summary>
sealed record ChangeShards(bool IsSplit);

/// <summary>The reshard request was refused.</summary>
/// <param name="Reason">Why it was refused.</param>
/// <param name="Hint">What to do.</param>
sealed record ShardsStay(string Reason, string Hint);

/// <summary>The steps of resharding (a split or a merge), as one node sees them.</summary>
enum ShardChangeStep
{
    /// <summary>None is under way.</summary>
    Steady,

    /// <summary>The request is submitted, or is in a frame that is not final yet.</summary>
    Asked,

    /// <summary>The old shards make their last entries, which must be final.</summary>
    Closing,

    /// <summary>The new shards are filled from the old ones, which still serve.</summary>
    Copying,

    /// <summary>The new shards are filled; the node waits to cut over together with the other members.</summary>
    Switching,

    /// <summary>The new shards serve and are committing their first entries.</summary>
    Settling,
}

/// <summary>The resharding status of a node.</summary>
/// <param name="Now">The serving shards.</param>
/// <param name="Goal">The target shards; equal to the serving ones if no resharding is in progress.</param>
/// <param name="Step">The current step.</param>
sealed record ShardChange(ShardPlacement Now, ShardPlacement Goal, ShardChangeStep Step);

// From the resharding actor to the region. All are idempotent.

/// <summary>These shards serve from now on, and all others end.</summary>
sealed record ServeShards(ShardPlacement Placement);

/// <summary>Starts the new shards alongside the serving ones. They accept batches but serve no reads.</summary>
sealed record PrepareShards(ShardPlacement Placement);

/// <summary>Whether new writes wait.</summary>
sealed record HoldWrites(bool IsHeld);

/// <summary>Sets the stage that is reported to other members.</summary>
sealed record StageReached(ReshardingStage Stage);

/// <summary>Closes the serving shards to writes and reads before the cutover. Forwarded to each shard.</summary>
sealed record CloseShards;

/// <summary>A question for a shard of either generation.</summary>
sealed record ToShard(uint Shard, object Question);

// To a shard.

/// <summary>Answer: <see cref="ShardLogState"/>.</summary>
sealed record GetShardLogState;

/// <param name="Versions">The applied batches.</param>
/// <param name="Past">The cut of its snapshot.</param>
/// <param name="OpenWrites">This node's writes in flight.</param>
sealed record ShardLogState(VersionVector Versions, VersionVector Past, int OpenWrites);

/// <summary>A page of a new shard's base; see <see cref="ReshardingRules"/>. Answer: <see cref="MigrationAck"/>, for
/// the last page after the journal commit; or <see cref="ShardFailed"/> if it is out of sequence.</summary>
/// <param name="Number">The page number; 0 restarts the transfer.</param>
sealed record InstallBasePage(uint Number, ShardSnapshot Page, bool IsLast);

/// <summary>Ops that an old shard received after its last entry. Answer: <see cref="MigrationAck"/> after the journal
/// commit.</summary>
sealed record CarryOps(ShardSnapshot Page);

sealed record MigrationAck;
