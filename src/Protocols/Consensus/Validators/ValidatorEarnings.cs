using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A score with the units that it is worth. Their quotient is the mean unit reward.</summary>
/// <param name="Score">Q32.32.</param>
readonly record struct ScoredUnits(UInt128 Score, UInt128 Units)
{
    public static ScoredUnits operator +(ScoredUnits left, ScoredUnits right)
        => new(checked(left.Score + right.Score), checked(left.Units + right.Units));

    public static ScoredUnits operator -(ScoredUnits left, ScoredUnits right)
        => new(checked(left.Score - right.Score), checked(left.Units - right.Units));

    /// <summary>The part with this score, rounded down; all of it if the score is not smaller.</summary>
    public ScoredUnits Part(UInt128 score)
        => score >= Score ? this : new(score, (UInt128)((System.Numerics.BigInteger)Units * score / Score));

    public void Write(CanonicalWriter writer)
    {
        writer.U128(Score);
        writer.U128(Units);
    }

    public static ScoredUnits Read(ref CanonicalReader reader) => new(reader.U128(), reader.U128());
}

/// <summary>The lifetime totals of a validator. Its pay is a part of its escrow's emission.</summary>
/// <param name="Frames">The frames that it led.</param>
/// <param name="Votes">One for each of its seats at each checkpoint on which it voted.</param>
/// <param name="MissedVotes">The same for checkpoints that became final without it.</param>
readonly record struct ValidatorEarnings(
    ulong Frames, ScoredUnits ForFrames, ulong Votes, ScoredUnits ForVotes, ulong MissedVotes)
{
    public UInt128 Units => ForFrames.Units + ForVotes.Units;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Frames);
        ForFrames.Write(writer);
        writer.U64(Votes);
        ForVotes.Write(writer);
        writer.U64(MissedVotes);
    }

    public static ValidatorEarnings Read(ref CanonicalReader reader)
        => new(reader.U64(), ScoredUnits.Read(ref reader), reader.U64(), ScoredUnits.Read(ref reader), reader.U64());
}
