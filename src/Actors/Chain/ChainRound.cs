using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>Asks /user/consensus for the leader schedule and recent forks. Answer: <see cref="ChainRound"/>.</summary>
sealed record GetRound
{
    public static GetRound Instance { get; } = new();
}

/// <param name="Head">Number of the head; the rest is about frames around it.</param>
/// <param name="CheckpointFrames">The checkpoint interval.</param>
/// <param name="Next">The next frame's leaders in order, each with its delay after the head's timestamp.</param>
/// <param name="Made">The newest frames, newest first.</param>
/// <param name="Branches">Branches other than the head's, newest first.</param>
sealed record ChainRound(
    ulong Head, int CheckpointFrames, IReadOnlyList<(Bytes32 Prover, int OpensMilliseconds)> Next,
    IReadOnlyList<FrameMade> Made, IReadOnlyList<BranchEnd> Branches)
{
    const int LeadersShown = 8, FramesShown = 16, BranchesShown = 16;

    public static ChainRound None { get; } = new(0, 1, [], [], []);

    internal static ChainRound Of(TimeReel reel, ConsensusProfile profile)
    {
        var made = new List<FrameMade>();
        for (var node = reel.Head; made.Count < FramesShown && node.Number > 0;)
        {
            if (reel.OnBranch(node.Number - 1) is not { } parent)
                break;
            made.Add(new FrameMade(node.Number, node.Header.Prover,
                LeaderSchedule.PositionOf(parent, node.Header.Prover)!.Value,
                node.Header.TimestampMs - parent.Header.TimestampMs));
            node = parent;
        }
        var head = reel.Head;
        return new ChainRound(head.Number, profile.CheckpointFrames,
            [.. LeaderSchedule.Order(head).Take(LeadersShown).Select((leader, position) => (
                leader, LeaderSchedule.OpeningMilliseconds(head, position, profile)))],
            made, [.. reel.OtherBranches().OrderByDescending(branch => branch.End.Number).Take(BranchesShown)
                .Select(branch => new BranchEnd(
                    branch.Fork, branch.End.Number, branch.End.Selector, branch.End.Header.Prover,
                    OtherForkChoices.Preferring(reel, branch.Fork, branch.End)))]);
    }
}

/// <param name="Position">Its prover's position in the leader order.</param>
/// <param name="SpacingMilliseconds">The time since its parent's timestamp.</param>
sealed record FrameMade(ulong Number, Bytes32 Prover, int Position, long SpacingMilliseconds);

/// <param name="Fork">Number of the branch's common ancestor with the head.</param>
/// <param name="Number">Number of its last frame.</param>
/// <param name="Selector">Selector of its last frame.</param>
/// <param name="Prover">Leader of its last frame.</param>
/// <param name="PreferredBy">Releases of Quilibrium that would follow it instead of the head's branch.</param>
sealed record BranchEnd(
    ulong Fork, ulong Number, Bytes32 Selector, Bytes32 Prover, IReadOnlyList<string> PreferredBy);
