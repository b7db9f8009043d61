using System.Diagnostics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Host.Setup;

/// <summary>The measured VDF speed of this machine.</summary>
/// <param name="PerSecond">Squarings per second on one thread.</param>
/// <param name="Bits">The discriminant size.</param>
public readonly record struct DelaySpeed(double PerSecond, int Bits)
{
    /// <summary>An upper bound on proving time as a fraction of squaring time.</summary>
    const double ProofShare = 0.15;

    static readonly TimeSpan Measured = TimeSpan.FromMilliseconds(100);

    /// <summary>Takes 100 ms and the time to find a discriminant.</summary>
    public static DelaySpeed Measure(VdfArithmetics arithmetics, ConsensusProfile chain)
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
        var begun = Stopwatch.GetTimestamp();
        var from = run.Position;
        while (Stopwatch.GetElapsedTime(begun) < Measured)
            run.Advance(slice);
        return new((run.Position - from) / Stopwatch.GetElapsedTime(begun).TotalSeconds, profile.DiscriminantBits);
    }

    /// <summary>Estimates the time to evaluate and prove one frame's VDF.</summary>
    public TimeSpan FrameOf(ConsensusProfile chain)
    {
        ArgumentNullException.ThrowIfNull(chain);
        return TimeSpan.FromSeconds(chain.DataDifficulty * (1 + ProofShare) / PerSecond);
    }

    public override string ToString()
        => string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"{PerSecond:N0} squarings a second at {Bits} bits");
}
