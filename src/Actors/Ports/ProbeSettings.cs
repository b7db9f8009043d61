using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>What the probes of a whole node need to know.</summary>
/// <param name="Founders">The members until the chain has been read.</param>
sealed record ProbeSettings(IReadOnlyList<Bytes32> Founders, ShardPlacement Placement, bool HasServices)
{
    public bool RunsApps { get; init; }

    public Func<KeyHistory> Keys { get; init; } = static () => KeyHistory.Empty;

    /// <summary>Whether an operator has replaced or left out a member, given its key and the frame of its eviction.
    /// </summary>
    public Func<Bytes32, ulong, bool> IsGivenUp { get; init; } = static (_, _) => false;

    public int SlotMilliseconds { get; init; } = 1_000;
}
