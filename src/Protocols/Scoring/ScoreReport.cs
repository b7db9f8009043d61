namespace QuilActors.Protocols.Scoring;

/// <summary>A peer's score with every term, already weighted.</summary>
sealed record ScoreReport
{
    /// <summary>The score that is worth 255.</summary>
    public const double QuantisedMax = 200;

    public required IReadOnlyList<KeyScore> Keys { get; init; }

    /// <summary>Of all keys, before the cap.</summary>
    public required double KeysSum { get; init; }

    public required double KeysCapped { get; init; }

    /// <summary>b: the behaviour counter itself.</summary>
    public required double Behaviour { get; init; }

    public required double P5 { get; init; }

    public required double P6 { get; init; }

    public required double P7 { get; init; }

    internal VerifiedWork Work { get; init; }

    /// <summary>The part of <see cref="P5"/> that comes from <see cref="Work"/>.</summary>
    internal double WorkPoints { get; init; }

    public double Score => KeysCapped + P5 + P6 + P7;

    /// <summary>Without P7, which is for routing: what earnings may use.</summary>
    public double ScoreForEarnings => KeysCapped + P5 + P6;

    /// <summary>The same quantised to 256 steps, for mesh reports.</summary>
    public byte Quantised => Quantise(ScoreForEarnings);

    /// <summary>q = floor(255 clamp(S, 0, 200) / 200); NaN gives 0.</summary>
    public static byte Quantise(double score)
        => double.IsNaN(score) ? (byte)0 : (byte)Math.Floor(255 * Math.Clamp(score, 0, QuantisedMax) / QuantisedMax);
}

/// <summary>A peer's score on one topic or one-bit mask: counters, and points weighted by w1 to w4 but not yet by the
/// key's weight t. The admin API shows it as it is.</summary>
readonly record struct KeyScore(
    string Key, double Weight, bool InMesh, double MeshSeconds, double FirstDeliveries, double MeshDeliveries,
    double InvalidMessages, double P1, double P2, double P3, double P3b, double P4)
{
    public double Sum() => P1 + P2 + P3 + P3b + P4;
}
