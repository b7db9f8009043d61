using System.Numerics;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The constants of a storage market. A price is in units for one TiB and one term.</summary>
/// <param name="PeriodFrames">The minimum time between the challenges of a deal, and the time to answer one.</param>
/// <param name="TermFrames">The unit of prices, the rent that an escrow must cover, and the notice for a bond.</param>
/// <param name="DealBytesMin">A smaller deal pays rent and uses bond as if it had this size.</param>
/// <param name="BondBytesMin">An offer's bond covers at least this much.</param>
sealed record MarketTerms(ulong PeriodFrames, ulong TermFrames, ulong DealBytesMin, ulong BondBytesMin)
{
    public const int ChallengesPerFrameMax = 16, ProofsPerFrameMax = 32, CommitsPerPeriodMax = 8;

    public const int DealsPerAccountMax = 256;

    /// <summary>Keeps the bytes of all deals below 2^63.</summary>
    public const int DealsMax = 1 << 21;

    public const ulong TiB = 1UL << 40, DealBytesMax = (4 * TiB) - 1;

    public static MarketTerms Devnet { get; } = new(64, 600, 1UL << 20, 64UL << 20);

    /// <summary>A period is a day, and a term is 30 days.</summary>
    public static MarketTerms Mainnet { get; } = new(8_640, 259_200, 16UL << 30, 256UL << 30);

    /// <summary>A deal ends after this many consecutive periods without a proof.</summary>
    public ulong IdlePeriodsMax => (TermFrames + PeriodFrames - 1) / PeriodFrames;

    /// <summary>How long vouchers stay redeemable after their deal has ended, or their key was replaced.</summary>
    public ulong VoucherGraceFrames => 2 * PeriodFrames;

    /// <summary>The size that counts for rent and bond.</summary>
    public ulong Billed(ulong bytes) => bytes == 0 ? 0 : Math.Max(bytes, DealBytesMin);

    /// <summary>Rounded down.</summary>
    public UInt128 Rent(UInt128 byteFrames, ulong price)
        => (UInt128)((BigInteger)byteFrames * price / TiB / TermFrames);

    public UInt128 RentPerTerm(ulong bytes, ulong price) => (UInt128)Billed(bytes) * price / TiB;

    /// <summary>What an account keeps in escrow for each deal, so that deals without rent cannot fill the state.
    /// </summary>
    public UInt128 Deposit(ulong bondPerTiB) => BondFor(DealBytesMin / 16, bondPerTiB);

    /// <summary>The least bond of an offer of this size.</summary>
    public UInt128 OfferBond(ulong sizeBytes, ulong bondPerTiB)
        => BondFor(Math.Max(sizeBytes, BondBytesMin), bondPerTiB);

    /// <summary>Rounded up.</summary>
    public static UInt128 BondFor(ulong bytes, ulong bondPerTiB) => (((UInt128)bytes * bondPerTiB) + (TiB - 1)) / TiB;
}
