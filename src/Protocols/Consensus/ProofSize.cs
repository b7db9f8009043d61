namespace QuilActors.Protocols.Consensus;

/// <summary>How many chunks and index entries a work proof opens.</summary>
readonly record struct ProofSize(int Chunks, int IndexEntries)
{
    /// <summary>The budget for the proof bodies of all members together, from chain level 2 on.</summary>
    public const int BytesPerSecond = 5 * 1024;

    /// <summary>What an opening is charged, with a Merkle path of up to about 28 hashes.</summary>
    const int ChunkBytes = 2 * 1024, IndexEntryBytes = 1024;

    /// <summary>The index gets at most one part in this many of the budget.</summary>
    const int IndexDivisor = 5;

    /// <param name="state">The state of the challenging frame.</param>
    public static ProofSize At(ChainState state, ConsensusProfile profile)
    {
        if (!ProofTurns.AreInForce(state))
            return new(profile.StorageSteps, profile.IndexSteps);
        var budget = BytesPerSecond * Math.Max(1, profile.SlotMilliseconds / 1_000);
        var entries = Math.Min(profile.IndexSteps, budget / IndexDivisor / IndexEntryBytes);
        return new(Math.Min(profile.StorageSteps, (budget - entries * IndexEntryBytes) / ChunkBytes), entries);
    }
}
