using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>What must happen to the lost members of a network before a new one can join.</summary>
enum ReplacementStep
{
    /// <summary>Frames still become final, so the chain evicts the lost members by itself.</summary>
    Join,

    /// <summary>Finality has stopped: a <see cref="Recovery"/> must evict them.</summary>
    Recover,

    /// <summary>No majority is left, so acknowledged data may exist only on the lost disks.</summary>
    Restore,
}

/// <param name="Survivors">The active members that are not lost, in ascending order.</param>
sealed record ReplacementPlan(ReplacementStep Step, IReadOnlyList<Bytes32> Survivors)
{
    /// <param name="learners">Members that catch up. They do not vote, and may wait for a lost member until a recovery
    /// names it.</param>
    /// <param name="isStalled">Finality is seen to have stopped, as it does for a learner that could not be asked.
    /// </param>
    public static ReplacementPlan Of(IReadOnlyCollection<Bytes32> active, IEnumerable<Bytes32> lost,
        IEnumerable<Bytes32>? learners = null, bool isStalled = false)
    {
        Bytes32[] survivors = [.. active.Except(lost).Order()];
        var isFinalizing = !isStalled && survivors.Except(learners ?? []).Count() >= Voter.QuorumSize(active.Count);
        return new(isFinalizing || survivors.Length == active.Count ? ReplacementStep.Join
            : survivors.Length > active.Count / 2 ? ReplacementStep.Recover : ReplacementStep.Restore, survivors);
    }
}
