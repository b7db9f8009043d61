using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The verified votes of recent checkpoints, from all branches. The two halves of an equivocation may meet
/// only after a partition, long after they have stopped counting.</summary>
sealed class VoteHistory
{
    /// <summary>One for each checkpoint of the reel.</summary>
    const int VotesPerVoterMax = 128;

    readonly SortedDictionary<Bytes32, List<Vote>> _byVoter = [];

    public Vote? ConflictWith(Vote vote) => _byVoter.GetValueOrDefault(vote.Voter)?.Find(vote.Contradicts);

    public void Add(Vote vote)
    {
        if (!_byVoter.TryGetValue(vote.Voter, out var votes))
            _byVoter[vote.Voter] = votes = [];
        var before = votes.FindLastIndex(known => known.Target.Number <= vote.Target.Number);
        if (before >= 0 && votes[before].Target.Number == vote.Target.Number)
            return;
        votes.Insert(before + 1, vote);
        if (votes.Count > VotesPerVoterMax)
            votes.RemoveAt(0);
    }

    /// <summary>Drops the voters whose newest target is further below this frame than the reel reaches.</summary>
    public IReadOnlyList<Bytes32> ForgetSilent(ulong frame)
    {
        var oldest = frame - Math.Min(frame, ConsensusLimits.ReelFrames);
        Bytes32[] silent = [.. _byVoter.Where(one => one.Value[^1].Target.Number < oldest).Select(one => one.Key)];
        foreach (var voter in silent)
            _byVoter.Remove(voter);
        return silent;
    }
}
