using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Stripes.LockableEscrow;

namespace QuilActors.Protocols.Stripes;

/// <summary>What an account's payments ask of its deals.</summary>
/// <param name="Allowances">Those to raise, by holder.</param>
/// <param name="Workers">The holders that jobs have recently asked for.</param>
/// <param name="View">Null while no deal has a read price, and none has ever had an allowance.</param>
sealed record VoucherPlan(
    IReadOnlyDictionary<Bytes32, ulong> Allowances, IReadOnlyList<Bytes32> Workers, VoucherView? View)
{
    public static VoucherPlan None { get; } = new(new Dictionary<Bytes32, ulong>(), [], null);

    /// <summary>The deals in which ended jobs have left money locked.</summary>
    public IReadOnlyList<ChainDeal> Unused { get; init; } = [];

    /// <summary>A job has recently asked for a deal or for pay that the escrow does not cover.</summary>
    public bool JobsLackMoney { get; init; }
}

/// <summary>Decides an account's vouchers and allowances. It pays for the bytes that the members have counted, never
/// for those that a holder claims, and in each term at most what the rent leaves of the budget.</summary>
/// <param name="market">The filter of the market's chain.</param>
/// <param name="position">It must be observed first, like each later one.</param>
sealed class VoucherBook(Bytes32 market, MarketTerms terms, MarketPosition position)
{
    /// <summary>This many bytes from one holder are paid at once, well before its credit ends.</summary>
    public const ulong PromptBytes = ReadCredit.Bytes / 4;

    const ulong WorkLastsFrames = 4 * PendingRequests.Frames;

    readonly Dictionary<Bytes32, VoucherRecord> _records = [];
    readonly Dictionary<Bytes32, (ulong Due, ulong Ceiling, ulong Until)> _work = [];

    // Raises for jobs that may be under way. The position does not show their money as locked yet.
    readonly Dictionary<Bytes32, (ulong Allowance, ulong Until)> _planned = [];

    // In units times 2^40, so that small reads add up.
    readonly Dictionary<Bytes32, UInt128> _owed = [];
    readonly ulong _firstFrame = position.Head.Frame;
    UInt128 _budget;
    ulong _lacksMoneyUntil;

    public Bytes32 Market => market;

    public MarketPosition Position { get; private set; } = position;

    ulong Term => Position.Head.Frame / terms.TermFrames;

    IEnumerable<ChainDeal> OpenDeals => Position.Deals.Where(static deal => deal.End == DealEnd.None);

    IEnumerable<ChainDeal> PricedDeals => OpenDeals.Where(static deal => deal.Vouchers.ReadPrice > 0);

    UInt128 ReadBudget => Less(_budget, Sum(OpenDeals, deal => terms.RentPerTerm(deal.PaidBytes, deal.Price)));

    UInt128 TermReads => Sum(_records.Values, record => record.ReadsIn(Term));

    UInt128 ReadBudgetLeft => Less(ReadBudget, TermReads);

    LockableEscrow Free => new(Position, terms, _budget);

    /// <summary>The most that one deal reserves for reads. Rent cannot take it, so most of the money stays free.
    /// </summary>
    UInt128 ReadShare => UInt128.Min(ReadBudgetLeft, Free.Reservable / 4) / (uint)Math.Max(1, PricedDeals.Count());

    bool LeavesReadsUnpaid
        => ReadShare == 0 && PricedDeals.Any(deal => ReadBudgetLeft == 0 || OwedTo(deal.Holder) > HeadroomOf(deal));

    public void Observe(MarketPosition newest)
    {
        var before = Position;
        Position = newest;
        foreach (var deal in newest.Deals)
            Adopt(deal, deal.Vouchers.Redeemed);
        foreach (var deal in before.Deals)
        {
            var hasEnded = DealWith(deal.Holder)?.OpenedAt != deal.OpenedAt;
            if (hasEnded)
                _owed.Remove(deal.Holder);
            if (hasEnded || _work.GetValueOrDefault(deal.Holder).Until <= newest.Head.Frame)
                _work.Remove(deal.Holder);
            if (hasEnded || _planned.GetValueOrDefault(deal.Holder).Until <= newest.Head.Frame)
                _planned.Remove(deal.Holder);
        }
    }

    /// <summary>Takes the catalog's budget, and what any steward has recorded.</summary>
    public void Load(UInt128 budget, IEnumerable<VoucherRecord> records)
    {
        _budget = budget;
        foreach (var record in records.Where(record => record.Market == market))
            Merge(record);
    }

    /// <summary>Continues from a total that the account has provably signed.</summary>
    public void Adopt(ChainDeal deal, VoucherTotal total)
        => Merge(new VoucherRecord(market, deal.Holder, deal.OpenedAt, total));

    /// <summary>Null unless the deal is open, and no other steward has recorded a later one.</summary>
    public ChainDeal? DealWith(Bytes32 holder)
        => OpenDeals.FirstOrDefault(deal => deal.Holder == holder && deal.OpenedAt == _records[holder].OpenedAt);

    /// <returns>Whether the holder should be paid at once.</returns>
    public bool Count(ReadReport read)
    {
        if (DealWith(read.Holder) is not { Vouchers.ReadPrice: > 0 and var price })
            return false;
        var owed = _owed[read.Holder] = _owed.GetValueOrDefault(read.Holder) + ((UInt128)read.Bytes * price);
        return owed >= (UInt128)PromptBytes * price;
    }

    /// <summary>Notes what a job needs of the allowance.</summary>
    public void Expect(PayForWork work)
    {
        var needed = DealWith(work.Holder) is { } open ? Shortfall(open, work.WorkUnits)
            : terms.Deposit(Position.Head.Totals.BondPerTiB);
        if (needed > Free.ForJobs)
            _lacksMoneyUntil = Position.Head.Frame + PendingRequests.Frames;
        if (DealWith(work.Holder) is not { } deal || !Concerns(work, deal))
            return;
        var known = _work.GetValueOrDefault(work.Holder);
        var due = Units(Math.Max(work.WorkUnits, _records[work.Holder].Total.Work));
        var ceiling = Math.Max(known.Ceiling, Units((UInt128)due + work.ReserveUnits));
        _work[work.Holder] = (Math.Max(known.Due, due), ceiling, Position.Head.Frame + WorkLastsFrames);
    }

    /// <summary>Whether reads are unpaid, or the holder has a voucher to lose.</summary>
    public bool IsUnsettled(Bytes32 holder) => DealWith(holder) is { } deal
        && (OwedTo(holder) > 0 || _records[holder].Total != deal.Vouchers.Redeemed);

    /// <summary>Adds the work if the allowance covers all of it, and as many reads as the allowance and the budget
    /// cover. Reads beyond the budget stay unpaid for good.</summary>
    /// <returns>What to record and then sign; null if the deal has ended.</returns>
    public VoucherRecord? Raise(ChainDeal deal, PayForWork? work = null)
    {
        if (DealWith(deal.Holder)?.OpenedAt != deal.OpenedAt)
            return null;
        if (work is not null && Concerns(work, deal) && !deal.IsReleasing && Shortfall(deal, work.WorkUnits) == 0)
            Adopt(deal, new VoucherTotal(0, work.WorkUnits));
        var (record, owed) = (_records[deal.Holder], OwedTo(deal.Holder));
        var affordable = UInt128.Min(owed, ReadBudgetLeft);
        var units = Math.Min(Units(affordable), HeadroomOf(deal));
        if (owed > 0)
            _owed[deal.Holder] -= (owed - affordable + units) * MarketTerms.TiB;
        return units == 0 ? record : Merge(record with
        {
            Total = record.Total with { Reads = record.Total.Reads + units },
            Term = Math.Max(Term, record.Term),
            TermReads = record.ReadsIn(Term) + units,
        });
    }

    /// <param name="held">What the holder has confirmed; null if it did not answer.</param>
    public WorkPayment Answer(PayForWork work, VoucherTotal? held)
    {
        if (DealWith(work.Holder) is not { } deal)
            return new WorkPayment(PaymentState.NoDeal);
        var shortfall = Shortfall(deal, work.WorkUnits);
        var state = !Concerns(work, deal) ? PaymentState.NoDeal
            : held?.Work >= work.WorkUnits ? PaymentState.Paid
            : shortfall > Free.ForJobs ? PaymentState.NoMoney
            : shortfall > 0 || deal.IsReleasing ? PaymentState.Reserving
            : PaymentState.Unavailable;
        return new WorkPayment(state, deal.OpenedAt, _records[work.Holder].Total.Work, HeadroomOf(deal));
    }

    public VoucherPlan Plan() => new(Allowances(), [.. _work.Keys], ToView())
    {
        // A new steward has yet to hear of running jobs.
        Unused = Position.Head.Frame < _firstFrame + WorkLastsFrames ? [] : [.. OpenDeals.Where(IsUnused)],
        JobsLackMoney = Position.Head.Frame < _lacksMoneyUntil,
    };

    bool IsUnused(ChainDeal deal)
        => !deal.IsReleasing && !_work.ContainsKey(deal.Holder) && HeadroomOf(deal) > 2 * deal.ReadReserve;

    /// <summary>One is raised when half of what it should cover is used, so the number of requests does not depend on
    /// that of the payments.</summary>
    Dictionary<Bytes32, ulong> Allowances()
    {
        var (raised, funds, readShare) = (new Dictionary<Bytes32, ulong>(), Free.Reservable, ReadShare);
        foreach (var deal in OpenDeals)
        {
            var (total, work) = (_records[deal.Holder].Total, _work.GetValueOrDefault(deal.Holder));
            var workDue = Math.Max(total.Work, work.Due);
            var due = total.Reads + workDue + UInt128.Min(OwedTo(deal.Holder), readShare);
            var ahead = UInt128.Min(deal.ReadReserve, readShare) + Less(work.Ceiling, workDue);
            var (allowance, least) = (deal.Vouchers.Allowance, due + (ahead / 2));
            var hasJob = _work.ContainsKey(deal.Holder);
            var usable = hasJob ? UInt128.Min(funds, Less(Free.ForJobs, PlannedBeside(deal))) : funds;
            // If the money is short, only a payment that waits is worth a further request.
            var target = Units(UInt128.Min(due + ahead, allowance + usable));
            if (allowance < least && target >= (allowance < due ? due : least))
                (raised[deal.Holder], funds) = (target, funds - (target - allowance));
            // Any raise withdraws the notice.
            else if (hasJob && deal.IsReleasing)
                raised[deal.Holder] = allowance + 1;
            if (hasJob && raised.TryGetValue(deal.Holder, out var next))
            {
                _planned[deal.Holder] = (Math.Max(next, _planned.GetValueOrDefault(deal.Holder).Allowance),
                    Position.Head.Frame + PendingRequests.Frames);
            }
        }
        return raised;
    }

    UInt128 PlannedBeside(ChainDeal deal) => Sum(OpenDeals.Where(other => other.Holder != deal.Holder),
        other => Less(_planned.GetValueOrDefault(other.Holder).Allowance, other.Vouchers.Allowance));

    VoucherView? ToView()
    {
        var escrow = Position.Escrow.Vouchers;
        if (escrow == default && !PricedDeals.Any())
            return null;
        var unredeemed = Position.Deals.Select(deal => deal.Vouchers.PayFor(_records[deal.Holder].Total)).ToList();
        return new VoucherView(TermReads, ReadBudget, escrow.ReadsPaid + Sum(unredeemed, static pay => pay.Reads),
            escrow.WorkPaid + Sum(unredeemed, static pay => pay.Work), escrow.Locked, LeavesReadsUnpaid);
    }

    VoucherRecord Merge(VoucherRecord record)
        => _records[record.Holder] = _records.GetValueOrDefault(record.Holder)?.Merge(record) ?? record;

    UInt128 OwedTo(Bytes32 holder) => _owed.GetValueOrDefault(holder) / MarketTerms.TiB;

    ulong HeadroomOf(ChainDeal deal) => Units(Less(deal.Vouchers.Allowance, _records[deal.Holder].Total.Sum));

    UInt128 Shortfall(ChainDeal deal, ulong workUnits)
        => Less(Less(workUnits, _records[deal.Holder].Total.Work), HeadroomOf(deal));

    static bool Concerns(PayForWork work, ChainDeal deal) => work.WorkUnits == 0 || work.OpenedAt == deal.OpenedAt;

    static ulong Units(UInt128 units) => (ulong)UInt128.Min(units, VoucherTotal.UnitsMax);

    static UInt128 Sum<T>(IEnumerable<T> items, Func<T, UInt128> units)
        => items.Aggregate(UInt128.Zero, (sum, item) => sum + units(item));
}
