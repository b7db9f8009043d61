using System.Text.Json.Serialization;

namespace QuilActors.Cli.Vdf;

/// <summary>The verdict on one record.</summary>
/// <param name="Reason">Why it is refused; empty for a valid one.</param>
/// <param name="Part">Which half of the proof: <c>Y</c>, <c>Pi</c> or empty.</param>
/// <param name="AsExpected">Whether the verdict matches the record's expected verdict; null if it has none.</param>
/// <param name="Linked">Whether the challenge follows from the record's core, peer and input; null when it has none.
/// </param>
/// <param name="Follows">Whether its input is the commitment of the record before; null when one is not known.</param>
sealed record ProofReport(
    int Index, string Name, string Profile, uint Difficulty, bool Valid, string Reason, string Part,
    double DiscriminantMilliseconds, double AlgebraMilliseconds, bool? AsExpected,
    bool? Linked, bool? Follows);

/// <summary>The result of recomputing a recorded proof.</summary>
/// <param name="Same">Whether the bytes are those of the record.</param>
sealed record ReplayReport(
    int Index, string Name, string Profile, uint Difficulty, bool Same, double Seconds, double SquaringsPerSecond);

/// <summary>Benchmark results for one discriminant size and arithmetic implementation.</summary>
sealed record BenchReport
{
    public required int Bits { get; init; }

    public required string Profile { get; init; }

    public required string Path { get; init; }

    public required double SquaringsPerSecond { get; init; }

    public required double MicrosecondsPerSquaring { get; init; }

    /// <summary>This path's rate over that of mpn; null where mpn was not measured.</summary>
    public double? RatioToMpn { get; init; }

    /// <summary>Mean over eight seeds.</summary>
    public required double DiscriminantMilliseconds { get; init; }

    /// <summary>Squarings of the whole proof that was made; null with --no-proof.</summary>
    public uint? Difficulty { get; init; }

    public double? SquaringMilliseconds { get; init; }

    /// <summary>Time from the last squaring to the finished proof, including its self-check.</summary>
    public double? ProofMilliseconds { get; init; }

    /// <summary>The proof's time over that of its squarings.</summary>
    public double? ProofShare { get; init; }

    /// <summary>Verification time, excluding the derivation of the discriminant.</summary>
    public double? VerifyMilliseconds { get; init; }

    /// <summary>Verification time divided by the time for one squaring per bit of the challenge prime.</summary>
    public double? VerifyRatio { get; init; }

    /// <summary>The rate of the first second over that of the rest; null for shorter measurements.</summary>
    public double? FirstSecondRatio { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ProofReport))]
[JsonSerializable(typeof(BenchReport))]
[JsonSerializable(typeof(ReplayReport))]
sealed partial class VdfJson : JsonSerializerContext;
