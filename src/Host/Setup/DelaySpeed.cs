using System.Globalization;
using QuilActors.Crypto.Threads;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Host.Setup;

/// <summary>The measured VDF speed of this machine.</summary>
/// <param name="PerSecond">Squarings per second of one thread's processor time.</param>
/// <param name="Bits">The discriminant size.</param>
readonly record struct DelaySpeed(double PerSecond, int Bits)
{
    /// <summary>An upper bound on proving time as a fraction of squaring time.</summary>
    const double ProofShare = 0.15;

    const double SampleSeconds = 0.1;

    /// <summary>Enough for a median that a burst of load or the compiler's first run does not move.</summary>
    const int CarefulSamples = 15;

    const uint RoundedTo = 1_000;

    /// <summary>Takes 100 ms and the time to find a discriminant.</summary>
    public static DelaySpeed Measure(VdfArithmetics arithmetics, ConsensusProfile chain)
        => Measure(arithmetics, chain, samples: 1);

    /// <summary>Takes about two seconds, for a decision that lasts.</summary>
    internal static DelaySpeed MeasureCarefully(ConsensusProfile chain)
        => Measure(VdfArithmetics.Auto(), chain, CarefulSamples);

    /// <summary>Estimates the time to evaluate and prove one frame's VDF.</summary>
    public TimeSpan FrameOf(ConsensusProfile chain)
    {
        ArgumentNullException.ThrowIfNull(chain);
        return TimeOf(chain.DataDifficulty);
    }

    /// <summary>Estimates the time to evaluate and prove a VDF.</summary>
    internal TimeSpan TimeOf(uint squarings) => TimeSpan.FromSeconds(squarings * (1 + ProofShare) / PerSecond);

    /// <summary>The squarings that, with their proof, take <see cref="Calibration.PulseSeconds"/> here.</summary>
    internal uint PulseSquarings => Math.Min(Calibration.SquaringsMax,
        (uint)(Calibration.PulseSeconds * PerSecond / (1 + ProofShare) / RoundedTo) * RoundedTo);

    internal string Describe(uint pulse) => string.Create(CultureInfo.InvariantCulture,
        $"a pulse of {pulse:N0} squarings takes {TimeOf(pulse).TotalSeconds:0.0} s of one core here");

    static DelaySpeed Measure(VdfArithmetics arithmetics, ConsensusProfile chain, int samples)
    {
        ArgumentNullException.ThrowIfNull(arithmetics);
        ArgumentNullException.ThrowIfNull(chain);
        if (!VdfProfile.TryFind(chain.VdfProfile, out var profile))
            throw new ArgumentException($"the VDF profile '{chain.VdfProfile}' is not known", nameof(chain));
        const int slice = 512;
        using var arithmetic = arithmetics.Create();
        using var run = new ProverRun(profile, new byte[32], profile.DifficultyMax, arithmetic);
        while (run.Position == 0)
            run.Advance(slice);
        var rates = new double[samples];
        for (var i = 0; i < samples; i++)
        {
            var (begun, from) = (ThreadTime.Seconds, run.Position);
            while (ThreadTime.Seconds - begun < SampleSeconds)
                run.Advance(slice);
            rates[i] = (run.Position - from) / (ThreadTime.Seconds - begun);
        }
        Array.Sort(rates);
        return new(rates[samples / 2], profile.DiscriminantBits);
    }

    public override string ToString()
        => string.Create(CultureInfo.InvariantCulture, $"{PerSecond:N0} squarings a second at {Bits} bits");
}
