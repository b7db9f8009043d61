namespace QuilActors.Protocols.Consensus;

/// <summary>The constants of the VDF that turns a checkpoint into a seed.</summary>
/// <param name="FinalitySlots">A checkpoint must be final this long after the timestamp of the previous one.</param>
/// <param name="Steps">The VDF is a chain of this many proofs. Each goes on the chain, so anyone can continue it.
/// </param>
/// <param name="StepDifficulty">The squarings of one step.</param>
/// <param name="StepFrames">How long validators leave a step to those before them in the order.</param>
sealed record SeedTerms(int FinalitySlots, int Steps, uint StepDifficulty, ulong StepFrames)
{
    /// <summary>Too short to stop a leader, like the other VDFs of this profile.</summary>
    public static SeedTerms Devnet { get; } = new(64, 1, 16_384, 2);

    /// <summary>A machine that needs a slot for a pulse needs more than ten times the 48 slots for a seed.</summary>
    public static SeedTerms Mainnet { get; } = new(48, 56, 10_000_000, 16);
}
