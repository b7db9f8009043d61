namespace QuilActors.Protocols.Ledger;

/// <summary>ASERT difficulty adjustment: the difficulty doubles or halves for each half-life by which the chain is
/// ahead of or behind its schedule since an anchor. It uses only integers, so all nodes agree. The mainnet profile uses
/// it, as does Quilibrium 2.1.</summary>
/// <param name="AnchorFrame">Number of the anchor.</param>
/// <param name="AnchorParentTime">The timestamp of its parent, in ms.</param>
/// <param name="AnchorDifficulty">Of the anchor.</param>
readonly record struct Asert(ulong AnchorFrame, long AnchorParentTime, uint AnchorDifficulty)
{
    /// <summary>One in the fixed-point format of exponents.</summary>
    internal const int One = 65_536;

    const long IdealMilliseconds = 10_000, HalfLifeMilliseconds = 7_200_000;
    const uint Least = 50_000;

    /// <param name="frame">Number of the parent.</param>
    /// <param name="time">The parent's timestamp, in ms.</param>
    /// <returns>The difficulty of its child.</returns>
    public uint Next(ulong frame, long time)
    {
        var ideal = (Int128)IdealMilliseconds * ((Int128)frame - AnchorFrame + 1);
        var exponent = -((time - (Int128)AnchorParentTime - ideal) * One) / HalfLifeMilliseconds;
        return (uint)UInt128.Clamp(Scale(AnchorDifficulty, exponent), Least, uint.MaxValue);
    }

    /// <summary>value x 2^(exponent / <see cref="One"/>), rounded down; the greatest number from 2^48 times on.
    /// </summary>
    internal static UInt128 Scale(ulong value, Int128 exponent)
    {
        var (shift, part) = ((int)Int128.Clamp(exponent >> 16, -128, 128), (UInt128)(exponent & 0xffff));
        // 2^(part / 65536) by a polynomial of the third degree.
        var factor = One + (((195_766_423_245_049 * part) + (971_821_376 * part * part)
            + (5_127 * part * part * part) + ((UInt128)1 << 47)) >> 48);
        if (shift >= 48)
            return UInt128.MaxValue;
        var scaled = value * factor;
        return (shift < 0 ? scaled >> Math.Min(127, -shift) : scaled << shift) >> 16;
    }
}
