using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>The active members, as the table's leader sees them.</summary>
/// <param name="Reachable">Those that have just answered the leader, including itself, and are not stopping.</param>
/// <param name="Preferred">For a new primary: the leader, on which each commit saves a round trip.</param>
/// <param name="AreFarApart">That round trip matters more than an even load.</param>
sealed record MemberReach(
    int Count, IReadOnlyList<Bytes32> Reachable, Bytes32? Preferred = null, bool AreFarApart = false)
{
    /// <summary>Those that an operator is about to stop, whether they are reachable or not.</summary>
    public IReadOnlyList<Bytes32> Drained { get; init; } = [];
}
