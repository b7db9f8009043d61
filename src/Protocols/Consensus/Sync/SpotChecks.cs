using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Sampled verification of VDF proofs during a long sync. Proofs deeper than any reorg are sampled: forging a
/// few gains only seconds, and forging many is detected at once. Newer proofs are all verified, and links, signatures,
/// leaders and execution always are.</summary>
static class SpotChecks
{
    /// <summary>On average one proof in this many is verified.</summary>
    public const int OneOf = 64;

    /// <summary>Sampling ends with the vote to open consensus: from then on, a forged proof could choose a seed, and
    /// two peers that agree may be one stranger.</summary>
    internal static bool ApplyAfter(ChainState state) => !state.Validators.IsScheduled;

    /// <summary>Whether a frame is old enough for sampling, both by timestamp and by depth below the peer's head. A
    /// peer that overstates its head therefore affects only frames that are old anyway.</summary>
    /// <param name="head">Number of the head that the peer reported.</param>
    /// <param name="now">By this node's own clock.</param>
    /// <param name="reelFrames">The maximum reorg depth, in frames.</param>
    public static bool IsSettled(
        FrameHeader header, ulong head, Instant now, ConsensusProfile profile, int reelFrames)
        => header.Number + (ulong)reelFrames <= head
            && now - header.Timestamp > TimeSpan.FromMilliseconds(profile.SlotMilliseconds) * reelFrames;

    /// <summary>The newest pulse that is old enough for sampling; 0 for none. The master clock has no forks, so one
    /// forged pulse would isolate a node. Two peers must therefore supply the same pulses.</summary>
    /// <param name="one">The newest pulse that one peer reported.</param>
    /// <param name="other">The newest pulse that the other peer reported.</param>
    public static ulong SettledUpTo(ulong one, ulong other, int reelFrames)
        => Math.Max(Math.Min(one, other), (ulong)reelFrames) - (ulong)reelFrames;

    /// <summary>Whether two peers gave the same pulses.</summary>
    public static bool AreAlike(IReadOnlyList<MasterFrame> one, IReadOnlyList<MasterFrame> other)
        => one.Count == other.Count && one.Zip(other).All(pair => pair.First.Number == pair.Second.Number
            && pair.First.VdfOutput.Span.SequenceEqual(pair.Second.VdfOutput.Span));

    /// <summary>Samples the proofs to verify.</summary>
    /// <param name="random">One byte per proof, unpredictable when the proofs were made.</param>
    public static IReadOnlyList<bool> Draw(ReadOnlySpan<byte> random)
    {
        var drawn = new bool[random.Length];
        for (var i = 0; i < drawn.Length; i++)
            drawn[i] = random[i] % OneOf == 0;
        return drawn;
    }
}
