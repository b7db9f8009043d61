using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;

namespace QuilActors.Protocols.Consensus;

/// <summary>What a head of the chain asks of a node's shards.</summary>
/// <param name="Placement">The shards that take entries.</param>
/// <param name="Known">What the chain's state says of them.</param>
/// <param name="IsFinal">No other branch can take back the wish for others, or else that they are these.</param>
public sealed record ShardPlan(ShardPlacement Placement, Resharding Known, bool IsFinal)
{
    /// <summary>Nodes shall have these shards. Who wants others has waited until most nodes had them.</summary>
    public bool IsDecided => IsFinal || Known.Wanted is not null;

    /// <summary>They shall make their last entries.</summary>
    public bool IsClosing => IsFinal && Known.Wanted is not null;

    /// <returns>Null where nobody has ever asked for other shards.</returns>
    public static ShardPlan? Of(Genesis genesis, ChainState state) => state.Resharding is { } known
        ? new(new ShardPlacement(genesis.App, known.ShardBits, known.Generation), known, state.Final >= known.Since)
        : null;

    /// <summary>Whether the chain has an entry of each shard of a generation, with all that they inherited.</summary>
    public bool HasSettled(uint generation)
        => Known.Generation > generation || (Known.Generation == generation && Known.Closed.IsEmpty);

    /// <summary>The cut of the last entry of a shard; null when that is not kept any more, or not yet.</summary>
    public VersionVector? LastCutOf(uint shard)
        => Known.Closed.TryGetValue(Placement.ShardAddress(shard), out var last)
            ? EntryDesk.VersionsOf(last.Cut)
            : null;
}
