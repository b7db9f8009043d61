namespace QuilActors.Protocols.Scoring;

/// <summary>What a node has verified of a peer. Wrong data is wrong on every branch and at any time, so neither a slow
/// line nor a partition makes an honest peer send any.</summary>
enum WorkFinding
{
    /// <summary>A storage proof of its own, or a frame of its own with the proof of delay.</summary>
    ValidProof,
    WrongProof,
    WrongFrame,
    WrongBlock,
}

/// <summary>The decaying counts of a peer's <see cref="WorkFinding"/>s, from which P5 comes.</summary>
readonly record struct VerifiedWork(double ValidProofs, double WrongProofs, double WrongFrames, double WrongBlocks)
{
    public const double CountMax = 10;

    /// <summary>One piece of wrong data outweighs all valid proofs and the cap of the keys.</summary>
    const double WrongWeight = 20;

    /// <summary>In this time, a count falls to a hundredth, as that of invalid messages does.</summary>
    static readonly TimeSpan DecayTime = TimeSpan.FromSeconds(10_000);

    public double Value => ValidProofs - (WrongWeight * (WrongProofs + WrongFrames + WrongBlocks));

    public static double DecayPer(TimeSpan interval) => Decay.Factor(DecayTime, interval, 0.01);

    /// <summary>Wrong data also forfeits the valid proofs so far.</summary>
    public VerifiedWork With(WorkFinding finding) => finding switch
    {
        WorkFinding.ValidProof => this with { ValidProofs = Raised(ValidProofs) },
        WorkFinding.WrongProof => this with { ValidProofs = 0, WrongProofs = Raised(WrongProofs) },
        WorkFinding.WrongFrame => this with { ValidProofs = 0, WrongFrames = Raised(WrongFrames) },
        _ => this with { ValidProofs = 0, WrongBlocks = Raised(WrongBlocks) },
    };

    public VerifiedWork Decayed(double factor, double decayToZero) => new(
        Decay.Step(ValidProofs, factor, decayToZero), Decay.Step(WrongProofs, factor, decayToZero),
        Decay.Step(WrongFrames, factor, decayToZero), Decay.Step(WrongBlocks, factor, decayToZero));

    static double Raised(double count) => Math.Min(count + 1, CountMax);
}
