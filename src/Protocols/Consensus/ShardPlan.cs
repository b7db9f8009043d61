using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;

namespace QuilActors.Protocols.Consensus;

/// <summary>The shard layout that the chain's head requires of a node.</summary>
/// <param name="Placement">The current shards.</param>
/// <param name="Known">The chain's resharding state.</param>
/// <param name="IsFinal">The reshard request or, without one, the switch to these shards is final.</param>
sealed record ShardPlan(ShardPlacement Placement, Resharding Known, bool IsFinal)
{
    /// <summary>Nodes must run these shards. A further request implies this, since its sender waited until most nodes
    /// had them.</summary>
    public bool IsDecided => IsFinal || Known.Wanted is not null;

    /// <summary>The shards must commit their last entries.</summary>
    public bool IsClosing => IsFinal && Known.Wanted is not null;

    /// <returns>Null if there has never been a reshard request.</returns>
    public static ShardPlan? Of(Genesis genesis, ChainState state) => state.Resharding is { } known
        ? new(new ShardPlacement(genesis.App, known.ShardBits, known.Generation), known, state.Final >= known.Since)
        : null;

    /// <summary>Whether every shard of a generation has committed an entry with all its migrated data.</summary>
    public bool HasSettled(uint generation)
        => Known.Generation > generation || (Known.Generation == generation && Known.Closed.IsEmpty);

    /// <summary>The version vector of a shard's last entry; null if it does not exist yet or is no longer
    /// kept.</summary>
    public VersionVector? LastCutOf(uint shard)
        => Known.Closed.TryGetValue(Placement.ShardAddress(shard), out var last)
            ? EntryProposer.VersionsOf(last.Cut)
            : null;
}
