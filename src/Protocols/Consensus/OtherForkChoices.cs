using System.Numerics;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A frame of a branch as the fork choices of Quilibrium's releases see it.</summary>
/// <param name="Distance">The distance from its leader to the expected leader, scaled to 2^64 - 1.</param>
/// <param name="Seniority">Its leader's seniority, scaled to 2^64 - 1.</param>
/// <param name="Prover">Its leader.</param>
readonly record struct BranchFrame(ulong Distance, ulong Seniority, string Prover);

/// <summary>The fork choice of a Quilibrium release, for comparison only. This chain uses
/// <see cref="ForkChoice"/>.</summary>
interface IOtherForkChoice
{
    /// <summary>The name of the release.</summary>
    string Name { get; }

    /// <param name="branches">The frames of each branch after the common ancestor, oldest first.</param>
    /// <param name="previous">Index of the current branch, which wins ties.</param>
    /// <returns>Index of the chosen branch.</returns>
    int Choose(IReadOnlyList<IReadOnlyList<BranchFrame>> branches, int previous);
}

/// <summary>Release 2.0.1: prefers the branch whose leaders are closer to the expected ones. Frames beyond the length
/// of the shorter branch are ignored.</summary>
sealed class DistanceV201 : IOtherForkChoice
{
    public string Name => "v2.0.1";

    public int Choose(IReadOnlyList<IReadOnlyList<BranchFrame>> branches, int previous)
    {
        var best = previous;
        for (var i = 0; i < branches.Count; i++)
        {
            var length = Math.Min(branches[i].Count, branches[best].Count);
            if (Sum(branches[i], length) < Sum(branches[best], length))
                best = i;
        }
        return best;
    }

    static UInt128 Sum(IReadOnlyList<BranchFrame> branch, int length)
        => branch.Take(length).Aggregate(UInt128.Zero, static (sum, frame) => sum + frame.Distance);
}

/// <summary>Release 2.1: a score that grows with near and senior leaders, fades by a tenth a frame, and is up to a
/// tenth higher the more of the last five leaders differ.</summary>
sealed class BranchScoreV21 : IOtherForkChoice
{
    const int Window = 5;
    static readonly BigInteger _scale = ulong.MaxValue;

    public string Name => "v2.1";

    public int Choose(IReadOnlyList<IReadOnlyList<BranchFrame>> branches, int previous)
    {
        var best = previous;
        for (var i = 0; i < branches.Count; i++)
        {
            if (ScoreOf(branches[i]) > ScoreOf(branches[best]))
                best = i;
        }
        return best;
    }

    public static BigInteger ScoreOf(IReadOnlyList<BranchFrame> branch)
    {
        if (branch.Count == 0)
            return 0;
        var raw = BigInteger.Zero;
        foreach (var (distance, seniority, _) in branch)
            raw = (raw * 9 / 10) + (((7 * (_scale - distance)) + (3 * (BigInteger)seniority)) / 10);
        var newest = branch.TakeLast(Window).ToArray();
        var distinct = newest.Where(static frame => frame.Seniority > 0).Select(static frame => frame.Prover)
            .Distinct().Count();
        return raw * (_scale + (distinct * _scale / newest.Length / 10)) / _scale;
    }
}

/// <summary>Compares how Quilibrium's releases would resolve a fork.</summary>
static class OtherForkChoices
{
    public static IReadOnlyList<IOtherForkChoice> All { get; } = [new DistanceV201(), new BranchScoreV21()];

    /// <summary>The releases that would prefer this branch to the head's.</summary>
    /// <param name="fork">Number of its common ancestor with the head.</param>
    /// <param name="end">Its last frame.</param>
    public static IReadOnlyList<string> Preferring(TimeReel reel, ulong fork, FrameNode end)
    {
        IReadOnlyList<BranchFrame>[] branches = [Frames(reel, fork, reel.Head), Frames(reel, fork, end)];
        return [.. All.Where(rule => rule.Choose(branches, previous: 0) == 1).Select(static rule => rule.Name)];
    }

    static IReadOnlyList<BranchFrame> Frames(TimeReel reel, ulong fork, FrameNode end)
    {
        var frames = new Stack<BranchFrame>();
        for (var node = end; node.Number > fork && reel.Find(node.Header.ParentSelector) is { } parent; node = parent)
        {
            var ring = parent.State.Ring;
            var members = ring.Active(Bytes32.Zero);
            var most = members.Max(static member => member.Member.Seniority);
            var own = ring.Find(Bytes32.Zero, node.Header.Prover)?.Member.Seniority ?? 0;
            // A distance is below 2^255.
            var distance = Bytes32.Distance(LeaderSchedule.Order(parent).First(), node.Header.Prover);
            frames.Push(new BranchFrame((ulong)(distance.ToBigInteger() >> 191),
                most == 0 ? 0 : (ulong)((UInt128)own * ulong.MaxValue / most), node.Header.Prover.ToString()));
        }
        return [.. frames];
    }
}
