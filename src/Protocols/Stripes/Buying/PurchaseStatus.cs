using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Describes an account's deals and money for operators.</summary>
static class PurchaseStatus
{
    const double SecondsMax = 100 * 365.25 * 86_400;

    /// <summary>Adds the figures of a final frame, and the warnings about money.</summary>
    public static PurchaseView With(
        PurchaseView view, MarketPosition position, MarketTerms terms, IReadOnlyList<HolderRecord> holders)
    {
        RentedDealView[] deals = [.. position.Deals.Select(deal => new RentedDealView(
            (holders.FirstOrDefault(one => one.Key == deal.Holder) ?? HolderRecord.Rented(deal.Holder, [])).Name,
            deal.Holder, deal.Price, (long)deal.PaidBytes, (long)deal.LimitBytes,
            terms.RentPerTerm(deal.PaidBytes, deal.Price), deal.Vouchers.ReadPrice))
            .OrderBy(static one => one.Name, StringComparer.Ordinal)];
        var (balance, cost) = (position.Escrow.Balance, Sum(deals.Select(static deal => deal.CostUnits)));
        var owed = Sum(position.Deals.Select(deal => OwedFor(deal, position.Head.Frame, terms)));
        var seconds = (double)(balance - UInt128.Min(balance, owed)) / (double)cost * view.TermSeconds;
        view = view with
        {
            AsOf = position.Head.Time,
            BalanceUnits = balance,
            CostUnits = cost,
            PaidUnits = position.Escrow.RentPaid,
            ArrearsUnits = Sum(position.Deals.Select(static deal => deal.Arrears)),
            MoneyEnds = cost > 0 && seconds < SecondsMax ? position.Head.Time + TimeSpan.FromSeconds(seconds) : null,
            Deals = deals,
        };
        return view with { Problems = MoneyProblem(view, position) is { } problem ? [problem] : [] };
    }

    /// <summary>Adds the steward's figures about vouchers, and a warning if reads are not paid for.</summary>
    /// <param name="vouchers">Null if no deal uses them.</param>
    public static PurchaseView WithVouchers(PurchaseView view, VoucherView? vouchers)
    {
        var cause = vouchers switch
        {
            _ when view.BudgetUnits == 0 => null,
            null or { LeavesReadsUnpaid: false } => null,
            _ when vouchers.TermReadUnits + (uint)view.Deals.Count > vouchers.TermReadBudgetUnits
                => "this term's budget is used up; raise it with `quil account join --budget QUIL`",
            _ => Remedy(view.ChainAddress),
        };
        string[] problems = cause is null ? [] : [$"reads are not paid for, so holders slow them down: {cause}"];
        return view with { Vouchers = vouchers, Problems = [.. view.Problems, .. problems] };
    }

    /// <summary>Why the account cannot rent what it needs; null if it can.</summary>
    /// <param name="lacksMoney">The money did not cover a further deal.</param>
    /// <param name="budget">Includes the deals that are being opened.</param>
    public static string? Shortage(
        Portfolio portfolio, DealBudget budget, bool lacksMoney, IReadOnlyDictionary<Bytes32, HolderQuota> quotas,
        int pieceBytes)
    {
        var missing = portfolio.Needed - portfolio.Usable - budget.Slots.Count(static slot => slot.Limit == 0);
        var isSpent = portfolio.Demand.LacksRoom && portfolio.Rentals.Any(one => one is { IsKept: true, IsFull: false }
            && (long)one.StoredBytes + pieceBytes > quotas[one.Key].NewDataBytes);
        if (!isSpent && !lacksMoney)
        {
            return missing <= 0 ? null : $"the market has too few usable offers: the code needs {missing} more; "
                + "wait for offers, add your own holders, or choose a smaller code";
        }
        return budget.Budget <= budget.Funds
            ? "the budget allows no more storage; raise it with `quil account join --budget QUIL`, or delete objects"
            : portfolio.Position.Escrow.Balance == 0 ? null
            : "the escrow balance allows no more storage; "
                + Remedy(CoinAddress.Format(portfolio.Position.Escrow.Owner, portfolio.Position.Head.Chain));
    }

    static string? MoneyProblem(PurchaseView view, MarketPosition position)
    {
        if (view.ArrearsUnits > position.Escrow.Unlocked)
        {
            return "rent is overdue, and holders delete the pieces a term after it fell due; "
                + Remedy(view.ChainAddress);
        }
        if (view.MoneyEnds - view.AsOf is { } left && left.TotalSeconds < view.TermSeconds)
        {
            var span = left.TotalDays > 1
                ? $"{Math.Ceiling(left.TotalDays)} days" : $"{Math.Max(2, Math.Ceiling(left.TotalMinutes))} minutes";
            return $"the money for rent ends within {span}; {Remedy(view.ChainAddress)}";
        }
        if (view.BudgetUnits > 0 && view.CostUnits > view.BudgetUnits)
        {
            return "the rent exceeds the budget; wait until any holder being replaced is gone, delete objects, or "
                + "raise the budget with `quil account join --budget QUIL`";
        }
        return view.BudgetUnits > 0 && view.BalanceUnits == 0 && position.Coins.Count == 0
            ? $"the account has no money for rent; {Remedy(view.ChainAddress)}" : null;
    }

    static string Remedy(string address) => $"send QUIL to {address} on the market";

    static UInt128 OwedFor(ChainDeal deal, ulong frame, MarketTerms terms)
        => (deal.AccruedTo(Math.Max(frame, deal.AccruedAt), deal.PoolIndex, terms) with { LimitBytes = 0 })
            .Reserve(terms) - deal.Deposit;

    static UInt128 Sum(IEnumerable<UInt128> units) => units.Aggregate(UInt128.Zero, static (sum, one) => sum + one);
}
