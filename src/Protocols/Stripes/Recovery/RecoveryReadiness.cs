using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Whether the recovery phrase would restore the account now.</summary>
/// <param name="Spare">The draining holders that it does not depend on.</param>
/// <param name="Problem">Why it would fail or restore an outdated state, with the remedy.</param>
sealed record RecoveryReadiness(IReadOnlyList<Bytes32> Spare, string? Problem)
{
    public static RecoveryReadiness Unchecked { get; } = new([], null);
}
