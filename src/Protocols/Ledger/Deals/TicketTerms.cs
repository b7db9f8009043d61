namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The constants of a fair launch's tickets.</summary>
/// <param name="Squarings">The work of one try.</param>
/// <param name="TriesMin">The tries for one winner at the target's ceiling; at least two.</param>
/// <param name="StampBits">The leading zero bits of a ticket's hash stamp.</param>
/// <param name="HalfLifeFrames">The target halves for this many tickets beyond one a frame.</param>
/// <param name="PotFrames">The pot holds at most this many frames' shares, and a ticket takes one such part.</param>
sealed record TicketTerms(uint Squarings, ulong TriesMin, int StampBits, ulong HalfLifeFrames, uint PotFrames)
{
    /// <summary>More than the one that the target aims at, or the chain could not tell that there are too many.
    /// </summary>
    public const int PerFrameMax = 4;

    /// <summary>A ticket pays only in a frame this close to its checkpoint.</summary>
    public const ulong LifeFrames = 96;

    /// <summary>A winner takes a fraction of a second, so a single core collects the whole share.</summary>
    public static TicketTerms Devnet { get; } = new(1_024, 32, 8, 128, 16);

    /// <summary>At the ceiling, a core of 37,000 squarings a second wins in about one of a hundred frames.</summary>
    public static TicketTerms Mainnet { get; } = new(262_144, 128, 22, 360, 256);

    public ulong TargetMax => ulong.MaxValue / TriesMin;

    /// <summary>ASERT: the target while the tickets are this many ahead of one a frame.</summary>
    public ulong TargetAt(ulong surplus)
    {
        var exponent = -((Int128)surplus * Asert.One / HalfLifeFrames);
        return (ulong)UInt128.Clamp(Asert.Scale(TargetMax, exponent), 1, TargetMax);
    }
}
