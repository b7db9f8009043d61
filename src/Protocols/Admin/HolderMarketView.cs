using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The values of <see cref="HolderMarketView.State"/>.</summary>
static class OfferStates
{
    /// <summary>It serves one account, and earns on that account's chain without an offer.</summary>
    public const string Own = "own";

    /// <summary>It has no address that accounts may dial.</summary>
    public const string Unreachable = "unreachable";

    /// <summary>It has no offer yet, and makes tickets for the bond.</summary>
    public const string Earning = "earning";

    public const string Connecting = "connecting", Closed = "closed", Unfunded = "unfunded", Offering = "offering",
        Offered = "offered", Leaving = "leaving", Left = "left";
}

/// <summary>A holder's offer, money and deals. Funded, rent, reads, work, emission and tickets, less fees, claims and
/// the bond, equal what is available.</summary>
/// <param name="Address">Where to send coins for the bond.</param>
/// <param name="Frame">The newest final frame that the holder has read; 0 if none.</param>
sealed record HolderMarketView(string State, string Address, ulong Frame)
{
    /// <summary>The address with its chain's id, which is the one to give to payers.</summary>
    public string? ChainAddress { get; init; }

    internal string ShownAddress => ChainAddress ?? Address;

    /// <summary>Why the chain could not be read, or refused the offer.</summary>
    public string? Problem { get; init; }

    public int SlotMilliseconds { get; init; }

    public ulong TermFrames { get; init; }

    public ulong OfferedBytes { get; init; }

    /// <summary>For one TiB and one term.</summary>
    public UInt128 PriceUnits { get; init; }

    /// <summary>For reading one TiB.</summary>
    public UInt128 ReadPriceUnits { get; init; }

    /// <summary>The cores that its offer has for jobs.</summary>
    public int Cores { get; init; }

    /// <summary>For 10^12 fuel.</summary>
    public UInt128 FuelPriceUnits { get; init; }

    /// <summary>What the offer still lacks.</summary>
    public UInt128 NeededUnits { get; init; }

    public UInt128 FundedUnits { get; init; }

    public UInt128 RentUnits { get; init; }

    /// <summary>Redeemed for reads.</summary>
    public UInt128 ReadUnits { get; init; }

    /// <summary>Redeemed for jobs.</summary>
    public UInt128 WorkUnits { get; init; }

    /// <summary>What its vouchers will pay when it next redeems them.</summary>
    public UInt128 UnredeemedUnits { get; init; }

    public UInt128 EmissionUnits { get; init; }

    /// <summary>What its tickets were paid in all.</summary>
    public UInt128 TicketUnits { get; init; }

    /// <summary>All that its escrow has earned.</summary>
    public UInt128 EarnedUnits => RentUnits + ReadUnits + WorkUnits + EmissionUnits + TicketUnits;

    /// <summary>The same by kind of work, to the unit. It is empty until the holder has read its chain.</summary>
    public IReadOnlyList<EarningRowView> Earnings { get; init; } = [];

    public UInt128 FeeUnits { get; init; }

    public UInt128 ClaimedUnits { get; init; }

    public UInt128 BondUnits { get; init; }

    public UInt128 AvailableUnits { get; init; }

    /// <summary>While it leaves, the earliest frame in which the bond can return.</summary>
    public ulong? BondUnlocksAt { get; init; }

    public IReadOnlyList<HolderDealView> Deals { get; init; } = [];

    /// <summary>Absent without a fair launch, and if its tickets are turned off.</summary>
    public HolderTicketsView? Tickets { get; init; }

    /// <summary>Absent while it has a deal.</summary>
    public NoDealsView? NoDeals { get; init; }

    /// <summary>Absent unless it sends its earnings to a wallet.</summary>
    public PayToView? PayTo { get; init; }

    /// <summary>Null unless it has chosen to validate. Its pay is a part of the emission.</summary>
    public ValidatorProcessView? Validator { get; init; }
}

/// <summary>One account at a holder.</summary>
/// <param name="RetainedBytes">Dropped pieces that the chain may still challenge.</param>
/// <param name="Notice">Why its pieces will be deleted; null if they will not.</param>
/// <param name="KeptUntil">The last frame of the notice period.</param>
sealed record HolderDealView(
    Bytes32 Account, long StoredBytes, long RetainedBytes, ulong PaidBytes, ulong LimitBytes, UInt128 PriceUnits,
    UInt128 ArrearsUnits, string? Notice, ulong? KeptUntil, HolderPeriodView? LastPeriod)
{
    /// <summary>The market does not know the deal, so its pieces are kept until the operator prunes them.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>Its notice period is over, or it was pruned.</summary>
    public bool IsInTrash { get; init; }

    /// <summary>Absent if the deal has neither a read price nor an allowance.</summary>
    public HolderVoucherView? Vouchers { get; init; }
}

/// <summary>What an account has paid in one deal for reads and jobs.</summary>
/// <param name="ReadPriceUnits">For reading one TiB.</param>
/// <param name="RedeemedUnits">The part of the pay for reads and work that is in the holder's escrow.</param>
/// <param name="SlowedReads">Reads that exceeded the account's credit since the holder started.</param>
sealed record HolderVoucherView(
    UInt128 ReadPriceUnits, UInt128 ReadUnits, UInt128 WorkUnits, UInt128 RedeemedUnits, UInt128 AllowanceUnits,
    long SlowedReads);

/// <summary>The pay for the period of a deal that ended in this frame.</summary>
/// <param name="HasFailed">A challenged piece is missing or damaged.</param>
sealed record HolderPeriodView(
    ulong Frame, bool IsProved, bool HasFailed, UInt128 ByteFrames, UInt128 RentUnits, UInt128 EmissionUnits);
