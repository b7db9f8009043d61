using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>What the probes of a whole node need to know.</summary>
/// <param name="Founders">The members until the chain has been read.</param>
sealed record ProbeSettings(IReadOnlyList<Bytes32> Founders, ShardPlacement Placement, bool HasServices)
{
    public bool RunsApps { get; init; }

    public int SlotMilliseconds { get; init; } = 1_000;
}
