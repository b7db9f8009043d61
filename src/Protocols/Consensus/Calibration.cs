using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Fits a secure profile to the speed of its founders' machines.</summary>
static class Calibration
{
    /// <summary>The time of a pulse on the founder's machine. The rest of a slot is for the network, for verification
    /// and for slower members.</summary>
    public const int PulseSeconds = 7;

    /// <summary>With fewer squarings in a pulse, the fastest processors would know the coming pulses far ahead.
    /// </summary>
    public const uint SquaringsMin = 150_000;

    public const uint SquaringsMax = 10_000_000;

    /// <summary>A join waits for one checkpoint.</summary>
    public const int JoinFrames = 8;

    /// <summary>The frames from the proof of a seed's step until the next step begins.</summary>
    const uint StepOverheadFrames = 2;

    /// <summary>The profile of a new network whose pulses and first frames have this many squarings.</summary>
    public static ConsensusProfile Calibrated(this ConsensusProfile profile, uint squarings)
        => profile.WithSquarings(squarings, squarings) with { ConfirmFramesMin = JoinFrames };

    /// <summary>Seeds keep their length, on which the draws' security depends. They are computed one after another, so
    /// an epoch is made long enough for a machine that needs a slot for a pulse. Otherwise none would be in time.
    /// </summary>
    /// <param name="profile">A secure one of <see cref="ConsensusProfile.All"/>.</param>
    public static ConsensusProfile WithSquarings(this ConsensusProfile profile, uint pulse, uint frame)
    {
        Invariant.Require(profile.Secure && Math.Min(pulse, frame) >= SquaringsMin, "a secure delay is not short");
        var (seeds, terms) = (profile.Seeds, profile.Validators);
        var stepFrames = DivideUp(seeds.StepDifficulty, pulse) + StepOverheadFrames;
        var stretch = DivideUp(stepFrames, seeds.StepFrames);
        return profile with
        {
            MasterDifficulty = pulse,
            DataDifficulty = frame,
            Seeds = seeds with { StepFrames = stretch * seeds.StepFrames },
            Validators = terms with
            {
                EpochFrames = stretch * terms.EpochFrames,
                ConfirmFrames = stretch * terms.ConfirmFrames,
            },
        };
    }

    static ulong DivideUp(ulong value, ulong by) => (value + by - 1) / by;
}
