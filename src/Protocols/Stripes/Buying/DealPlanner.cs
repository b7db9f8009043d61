using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Compares an account's final deals with its needs. A deal is opened before its holder enters the catalog and
/// ended before the holder leaves it, so a deal that the catalog lacks is adopted, never ended. Nothing here is stored,
/// and waits count final frames, so a halted market changes nothing.</summary>
sealed class DealPlanner(Bytes32 account, uint epoch, MarketTerms terms, int pieceBytes)
{
    readonly Dictionary<(Bytes32 Holder, Symptom Symptom), ulong> _since = [];

    enum Symptom
    {
        Full,
        Slow,
        Silent,
        Lost,
        Unrenewed,
    }

    public PendingRequests Pending { get; } = new();

    /// <summary>What the steward must observe from its next survey on.</summary>
    public IReadOnlyDictionary<Bytes32, HolderQuota> Quotas { get; private set; } = StorageSupply.None.Quotas;

    public Portfolio Review(StorageDemand demand, MarketPosition position, Func<Bytes32, StorageOffer?> offerOf)
    {
        Pending.Update(position);
        var uses = demand.Holders.Where(static one => one.Record.IsRented).ToDictionary(static one => one.Record.Key);
        var deals = position.Deals.ToDictionary(static deal => deal.Holder);
        var keys = uses.Keys.Union(deals.Keys).Union(Pending.Deals.Select(static set => set.Holder)).ToList();
        var rentals = keys.ConvertAll(key => new Rental(
            key, uses.GetValueOrDefault(key), deals.GetValueOrDefault(key), Pending.DealWith(key), offerOf(key)));
        var symptoms = rentals.SelectMany(one => SymptomsOf(one).Select(symptom => (one.Key, symptom))).ToList();
        _since.Keys.Except(symptoms).ToList().ForEach(ended => _since.Remove(ended));
        symptoms.ForEach(symptom => _since.TryAdd(symptom, position.Head.Frame));
        return new Portfolio(terms, demand, position, rentals.ConvertAll(
            one => one with { IsFull = AgeOf(one, Symptom.Full, position) >= PendingRequests.Frames / 2 }));
    }

    /// <summary>The holders to drain, each with the reason for the log.</summary>
    public IEnumerable<(HolderRecord Holder, string Reason)> Dismissals(Portfolio portfolio)
    {
        var spare = portfolio.Usable - portfolio.Needed;
        foreach (var rental in portfolio.Rentals.Where(static one => one is { Use: not null, IsDraining: false })
            .OrderBy(static one => one.Use!.UsedBytes ?? long.MaxValue))
        {
            var rest = spare - (rental is { IsKept: true, IsFull: false } ? 1 : 0);
            if ((MustLeave(portfolio, rental) ?? (rest < 0 ? null : MayLeave(portfolio, rental, rest))) is { } reason)
            {
                spare = rest;
                yield return (rental.Use!.Record with { State = HolderState.Draining }, reason);
            }
        }
    }

    /// <summary>The drained holders whose deals have ended.</summary>
    public static IEnumerable<Bytes32> Removals(Portfolio portfolio) => portfolio.Rentals
        .Where(one => one is { IsDraining: true, IsOpen: false, Pending: null } && IsDispensable(portfolio, one))
        .Select(static one => one.Key);

    /// <summary>The requests to send. It also updates <see cref="Quotas"/>.</summary>
    /// <param name="budget">The portfolio's, with any deals to open.</param>
    public IReadOnlyList<IMarketRequest> Requests(Portfolio portfolio, DealBudget budget)
    {
        var (escrow, changes) = (portfolio.Position.Escrow, budget.Changes(portfolio.WantedLimit(pieceBytes)).ToList());
        List<IMarketRequest> requests = [.. changes.Select(one => ChangeOf(one.Slot, one.Limit)).OfType<SetDeal>()];
        foreach (var rental in portfolio.Rentals.Where(one => one.IsDraining && IsDispensable(portfolio, one)))
        {
            if (rental.IsOpen)
                requests.Add(new EndDeal(account, rental.Key, epoch, rental.Deal!.OpenedAt));
        }
        // This stops the members from before a restore.
        if (escrow.Epoch < epoch && portfolio.Rentals.FirstOrDefault(static one => one.IsOpen)?.Deal is { } deal)
            requests.Add(new SetDeal(account, deal.Holder, epoch, deal.Price, deal.LimitBytes));
        foreach (var (holder, allowance) in portfolio.Vouchers.Allowances)
        {
            var open = portfolio.Position.Deals.First(one => one.Holder == holder);
            requests.Add(new SetDeal(account, holder, epoch, open.Price, open.LimitBytes) { Allowance = allowance });
        }
        requests.AddRange(portfolio.Vouchers.Unused.Select(
            one => new ReleaseAllowance(account, one.Holder, epoch, one.Vouchers.Allowance)));
        requests.AddRange(Funding(portfolio.Position, portfolio.Budget, portfolio.Vouchers.JobsLackMoney));
        UpdateQuotas(portfolio, budget, changes.ToDictionary(static one => one.Slot.Holder, static one => one.Limit));
        return [.. requests.DistinctBy(static request => request.Subject).Where(request => !Pending.Contains(request))];
    }

    /// <summary>Moves the account's coins to its escrow. After a withdrawal they stay unless rent or a job needs them.
    /// </summary>
    public IEnumerable<FundEscrow> Funding(MarketPosition position, UInt128 budget, bool jobsLackMoney = false)
    {
        var escrow = position.Escrow;
        return (budget > 0 && escrow.Withdrawn == 0) || escrow.Balance < UInt128.Max(budget, escrow.Reserved)
            || jobsLackMoney
            ? position.Coins.Select(coin => new FundEscrow(coin.Id, escrow.Owner)).Where(one => !Pending.Contains(one))
            : [];
    }

    /// <summary>A catalog without a recovery point may be that of a wiped member, and know nothing of the pieces that
    /// an absent holder is paid for.</summary>
    static bool IsDispensable(Portfolio portfolio, Rental rental) => rental.Use is { IsDispensable: true } use
        && (use.Answers || rental.Deal is not { Content.Bytes: > 0 }
            || portfolio.Demand.Catalog.Pins.Any(static pin => pin.Completed is not null));

    /// <summary>A limit falls only to a quota that the steward already observes, so no upload can cross it.</summary>
    SetDeal? ChangeOf(DealSlot slot, ulong limit)
    {
        if (limit < slot.Limit)
            limit = Math.Max(limit, Quotas.TryGetValue(slot.Holder, out var quota) ? (ulong)quota.Bytes : slot.Limit);
        return limit == slot.Limit ? null
            : new SetDeal(account, slot.Holder, epoch, slot.Price, limit) { ReadPrice = slot.ReadPrice };
    }

    void UpdateQuotas(Portfolio portfolio, DealBudget budget, Dictionary<Bytes32, ulong> targets)
    {
        var leaving = portfolio.Rentals.Where(static one => one is { IsKept: false, Use.Answers: true });
        // A limit that cannot change now will not be filled beyond the level either.
        var rentals = portfolio.Rentals.ToDictionary(static one => one.Key);
        var slots = budget.Slots.Select(slot => rentals.GetValueOrDefault(slot.Holder) is { } its
            ? slot with { Least = its.StoredBytes, Most = its.IsFull ? its.StoredBytes : its.Size } : slot);
        var level = (budget with { Slots = [.. slots] })
            .NewDataLevel(portfolio.RentOf(leaving.Select(static one => one.Deal).OfType<ChainDeal>()));
        Quotas = portfolio.Rentals.ToDictionary(static one => one.Key, one => new HolderQuota(
            (long)Math.Min(one.Limit, targets.GetValueOrDefault(one.Key, one.Pending?.LimitBytes ?? one.Limit)),
            (long)level));
    }

    string? MustLeave(Portfolio portfolio, Rental rental) => rental switch
    {
        _ when portfolio.Budget == 0 => "the budget is 0",
        { Offer.IsLeaving: true } => "it leaves the market",
        { Deal.End: DealEnd.ByHolder or DealEnd.ByAccount } => "its deal was ended",
        { Use.IsLeaving: true } => "it lost or altered many pieces",
        { IsFull: true, Use.UsedBytes: 0 } => "it takes no pieces",
        { Use.UsedBytes: 0 } when AgeOf(rental, Symptom.Unrenewed, portfolio.Position) >= PendingRequests.Frames
            => "its empty deal has expired",
        _ when IsDispensable(portfolio, rental)
            && AgeOf(rental, Symptom.Silent, portfolio.Position) >= PendingRequests.Frames => "it does not answer",
        _ => null,
    };

    /// <summary>Reasons that count only if enough holders remain. A lost holder that proves nothing costs nothing, and
    /// is left to lazy repair.</summary>
    /// <param name="spare">How many more holders than needed would remain.</param>
    string? MayLeave(Portfolio portfolio, Rental rental, int spare)
    {
        var isUnpaid = rental.Deal?.Vouchers.ReadPrice > 0 && portfolio.Vouchers.View?.LeavesReadsUnpaid != false;
        if (!isUnpaid && AgeOf(rental, Symptom.Slow, portfolio.Position) >= terms.PeriodFrames)
            return "it is slow";
        if (AgeOf(rental, Symptom.Unrenewed, portfolio.Position) >= 4 * terms.PeriodFrames)
            return "its deal has expired, and could not be renewed";
        if (AgeOf(rental, Symptom.Lost, portfolio.Position) >= 2 * terms.PeriodFrames && rental.Deal?.IdlePeriods <= 1)
            return "it collects rent, but does not answer";
        if (portfolio.Vouchers.Workers.Contains(rental.Key))
            return null;
        return portfolio.Needed > 0 && rental is { IsKept: true, IsFull: false } && !portfolio.Demand.LacksRoom
            && spare >= 2 * (portfolio.Wanted - portfolio.Needed) ? "there are more holders than needed" : null;
    }

    IEnumerable<Symptom> SymptomsOf(Rental rental)
    {
        if (rental.Use is not { } use)
            yield break;
        var room = use.OfferedBytes - use.UsedBytes - HolderSpace.ReserveOf(use.OfferedBytes, pieceBytes);
        var isOwnBound = (ulong)use.OfferedBytes < rental.Limit || 8 * rental.Limit >= 7 * rental.Size;
        if (rental.Deal is { ArrearsSince: 0 } && (use.RefusesPieces || (room < pieceBytes && isOwnBound)))
            yield return Symptom.Full;
        if (use.Condition is HolderCondition.Slow or HolderCondition.Lost)
            yield return use.Answers ? Symptom.Slow : Symptom.Lost;
        if (!use.Answers)
            yield return Symptom.Silent;
        else if (rental is { IsOpen: false, Pending: null })
            yield return Symptom.Unrenewed;
    }

    ulong? AgeOf(Rental rental, Symptom symptom, MarketPosition position)
        => _since.TryGetValue((rental.Key, symptom), out var since) ? position.Head.Frame - since : null;
}
