using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;

namespace QuilActors.Protocols.Stripes;

/// <summary>How much of an account's escrow may be locked in allowances.</summary>
/// <param name="Budget">That for the storage of one term.</param>
readonly record struct LockableEscrow(MarketPosition Position, MarketTerms Terms, UInt128 Budget)
{
    /// <summary>The rest of the free money is left for fees, and for the rent that accrues until a raise is executed.
    /// </summary>
    public UInt128 Reservable => Less(Position.Escrow.Available - (Position.Escrow.Available / 8), Sum(
        static (terms, deal) => terms.Rent((UInt128)terms.Billed(deal.PaidBytes) * terms.PeriodFrames, deal.Price)));

    /// <summary>Leaves the budget for storage, of which the ledger has already reserved the rent of the deals' limits.
    /// </summary>
    public UInt128 ForJobs => UInt128.Min(Reservable, Less(Position.Escrow.Available,
        Less(Budget, Sum(static (terms, deal) => terms.RentPerTerm(deal.LimitBytes, deal.Price)))));

    /// <returns>Null if the money covers the job's budget.</returns>
    public string? WarningFor(ulong jobBudget)
    {
        if (ForJobs >= jobBudget)
            return null;
        return $"the account has {Amounts.Quil(ForJobs)} free beyond a term's budget for storage, "
            + "which is less than --budget, so the job may stop early; "
            + $"send QUIL to {CoinAddress.Format(Position.Escrow.Owner, Position.Head.Chain)} on the market";
    }

    public static UInt128 Less(UInt128 units, UInt128 taken) => units - UInt128.Min(units, taken);

    UInt128 Sum(Func<MarketTerms, ChainDeal, UInt128> units)
    {
        var sum = UInt128.Zero;
        foreach (var deal in Position.Deals.Where(static deal => deal.End == DealEnd.None))
            sum += units(Terms, deal);
        return sum;
    }
}
