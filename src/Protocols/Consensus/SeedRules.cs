using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Consensus;

/// <summary>How a branch gets its <see cref="EpochSeeds"/>. A checkpoint counts only if it becomes final before anyone
/// can have finished its VDF, so its leader cannot tell which of several drafts gives the better seed.</summary>
static class SeedRules
{
    /// <summary>The seeds in the state of every child of the parent.</summary>
    public static EpochSeeds After(FrameNode parent, ConsensusProfile profile)
    {
        var (seeds, frame) = (parent.State.Validators.Seeds, parent.Number + 1);
        if (!parent.State.Validators.IsScheduled)
            return seeds;
        if (SeedStep.In(parent.Frame.Body) is { } step && seeds.Due is { } due)
            seeds = seeds with { Recent = seeds.Recent.Replace(due, due.After(step, frame)) };
        seeds = WithFinality(seeds, parent);
        if (parent.Number % (ulong)profile.CheckpointFrames == 0)
            seeds = WithCheckpoint(seeds, parent, profile);
        var (epoch, offset) = Math.DivRem(frame, profile.Validators.EpochFrames);
        return offset > 0 ? seeds : seeds with
        {
            Recent = seeds.Recent.RemoveAll(seed => seed.IsRevealed ? seed.Epoch + 1 < epoch : seed.Epoch <= epoch),
            ForLeaders = seeds.Of(epoch) ?? seeds.ForLeaders,
        };
    }

    /// <summary>Whether this is the step that a child of the parent may include. Its VDF proof is checked with the
    /// frame's own.</summary>
    public static bool IsDue(Request request, FrameNode parent, ConsensusProfile profile)
        => request.Fee == 0 && request.BodyAs<SeedStep>() is { } step && step.Output.Length == profile.VdfOutputBytes
            && step.Input == After(parent, profile).Due?.Value;

    /// <summary>Takes the turns of the deals of an open chain. They pause in an epoch without a seed.</summary>
    /// <param name="frame">The frame whose state this is.</param>
    public static MarketState Challenge(ChainState state, ulong frame, ConsensusProfile profile)
    {
        var (seeds, length) = (state.Validators.Seeds, profile.Validators.EpochFrames);
        var seedExpected = ((state.ExecutedUpTo / length) + EpochSeeds.EpochsAhead) * length;
        return seeds.Of(frame / length) is null ? state.Market : DealTurns.TakeSeeded(
            state.Market, profile.Market, state.ExecutedUpTo, state.Final, seedExpected, seeds.FirstAfter);
    }

    static EpochSeeds WithFinality(EpochSeeds seeds, FrameNode parent)
    {
        var recent = seeds.Recent;
        foreach (var seed in seeds.Recent.Where(static seed => seed.AwaitsFinality))
        {
            if (parent.Header.TimestampMs > seed.DeadlineMs)
                recent = recent.Remove(seed);
            else if (parent.State.Final >= seed.Checkpoint)
                recent = recent.Replace(seed, seed with { DueSince = parent.Number + 1 });
        }
        return recent == seeds.Recent ? seeds : seeds with { Recent = recent };
    }

    /// <summary>The deadline counts from the previous checkpoint, because a leader chooses its own timestamp, and can
    /// prepare consecutive frames of its own in advance.</summary>
    static EpochSeeds WithCheckpoint(EpochSeeds seeds, FrameNode checkpoint, ConsensusProfile profile)
    {
        var (epoch, offset) = Math.DivRem(checkpoint.Number, profile.Validators.EpochFrames);
        var deadline = seeds.CheckpointMs + ((long)profile.Seeds.FinalitySlots * profile.SlotMilliseconds);
        var recent = offset > 0 ? seeds.Recent : seeds.Recent.Add(new EpochSeed(
            epoch + EpochSeeds.EpochsAhead, checkpoint.Number, deadline, profile.Seeds.Steps,
            EpochSeed.FirstInput(checkpoint.Selector), DueSince: 0));
        return seeds with { Recent = recent, CheckpointMs = checkpoint.Header.TimestampMs };
    }
}
