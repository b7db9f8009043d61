using Akka.Event;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Rents holders on a market: it reads the final state, and carries out what the <see cref="DealPlanner"/>
/// decides. Like the steward, it stores nothing of its own and may stop at any point.</summary>
sealed class Purchaser(
    IStewardPorts ports, JoinedMarket market, VoucherPayer payer, Entropy random, ILoggingAdapter log)
{
    /// <summary>A failure is reported once it has lasted this many rounds, since requests can race with others.
    /// </summary>
    const int FailedRoundsMax = 4;

    readonly DealPlanner _planner = new(market.Account, ports.AccountEpoch, market.File.Terms, ports.Tuning.PieceBytes);

    readonly OfferPicker _picker = new(market.Account, OfferAddresses.Of(market.File), random);
    readonly OfferCache _offers = new(ports, market.Client);
    MarketPosition? _position;
    VoucherPlan _vouchers = VoucherPlan.None;
    string? _shortage;
    int _failedRounds;

    public async Task<StorageSupply> RunAsync(StorageDemand demand)
    {
        string? failure;
        try
        {
            failure = await ReconcileAsync(demand);
        }
        catch (StorageUnavailableException e)
        {
            failure = e.Message;
        }
        payer.Settle(demand.Holders.Where(static one => one.Answers).Select(static one => one.Record.Key));
        _failedRounds = failure is null ? 0 : _failedRounds + 1;
        return new StorageSupply(ViewOf(demand.Catalog, failure), _planner.Quotas)
        {
            IsSuperseded = _position is not null && market.Keys().IsSuperseded(_position.Escrow, ports.AccountEpoch),
        };
    }

    PurchaseView ViewOf(CatalogSummary catalog, string? failure)
    {
        var view = catalog.Market!.ToView(market.Account);
        if (_position is not null)
        {
            view = PurchaseStatus.With(view, _position, market.File.Terms, catalog.Holders);
            view = PurchaseStatus.WithVouchers(view, _vouchers.View);
        }
        var problem = _failedRounds >= FailedRoundsMax ? $"deals on the market cannot change: {failure}" : _shortage;
        return problem is null ? view : view with { Problems = [.. view.Problems, problem] };
    }

    /// <returns>Why a step failed; null if none did.</returns>
    async Task<string?> ReconcileAsync(StorageDemand demand)
    {
        var answer = await market.Client.AccountAsync(market.Account);
        if (answer is not { IsOk: true, Value: { } position })
            return answer.Failure;
        _vouchers = await payer.PlanAsync(market.File, position, demand.Catalog.Market!.Budget);
        _position = position;
        // Requests with the earlier key would fail once the replacement is executed.
        if (await IsReplacingKeyAsync(position))
            return null;
        if (position.Escrow.Epoch > ports.AccountEpoch)
            return "the account was restored elsewhere; use the restored home";
        if (demand.Catalog.Fence is not null)
        {
            // Unpaid holders would give up the pieces before an operator has decided which state to keep.
            _shortage = null;
            _planner.Pending.Update(position);
            return await SubmitAsync([.. _planner.Funding(position, demand.Catalog.Market!.Budget)], position);
        }
        await _offers.RefreshAsync(_planner.Review(demand, position, _offers.Find).Rentals);
        var portfolio = _planner.Review(demand, position, _offers.Find) with { Vouchers = _vouchers };
        _picker.Update(portfolio);
        await UpdateCatalogAsync(portfolio);
        var (budget, lacksMoney, failure) = await AddDealsAsync(portfolio);
        var requests = _planner.Requests(portfolio, budget);
        _shortage = PurchaseStatus.Shortage(portfolio, budget, lacksMoney, _planner.Quotas, ports.Tuning.PieceBytes);
        return await SubmitAsync(requests, position) ?? failure;
    }

    /// <returns>False if the market has the current key, or refuses it. The earlier key then stays in use.</returns>
    async Task<bool> IsReplacingKeyAsync(MarketPosition position)
    {
        if (market.Keys().ReplacementAt(position.Escrow, ports.AccountEpoch) is not { } request)
            return false;
        _planner.Pending.Update(position);
        return _planner.Pending.Contains(request) || await SubmitAsync([request], position) is null;
    }

    async Task UpdateCatalogAsync(Portfolio portfolio)
    {
        var dismissals = _planner.Dismissals(portfolio).ToList();
        var records = await Task.WhenAll(portfolio.Rentals.Select(rental => NewRecordAsync(portfolio, rental)));
        var changed = dismissals.Select(static one => one.Holder)
            .UnionBy(records.OfType<HolderRecord>(), static holder => holder.Key).ToList();
        var removed = DealPlanner.Removals(portfolio).ToList();
        if (changed.Count + removed.Count == 0)
            return;
        await ports.SyncAsync();
        // An operator or another steward may have changed the holders since the survey.
        if (!(await ports.QueryAsync(static known => known.Holders)).SequenceEqual(portfolio.Demand.Catalog.Holders))
            return;
        await ports.ReplicateAsync();
        foreach (var holder in changed)
            await ports.WriteAsync(StorageAtoms.SetHolder(holder));
        var catalog = portfolio.Demand.Catalog;
        var isLast = StorageChangeRules.GivesUpHolders(catalog)
            && removed.Count == catalog.Holders.Count(static holder => holder.IsRented);
        OpBody[] givenUp = !isLast ? []
            : [StorageAtoms.ClearCode(), .. catalog.Pins.Select(static pin => StorageAtoms.Remove(pin.Id))];
        await ports.WriteAsync([.. removed.Select(StorageAtoms.RemoveHolder), .. givenUp]);
        foreach (var (holder, reason) in dismissals)
            log.Info("draining the rented holder {0}: {1}", holder.Name, reason);
    }

    /// <summary>The record of a holder that has moved or has a new deal; otherwise null. A new one gets some time to
    /// learn of its deal, so that it does not start as silent.</summary>
    async Task<HolderRecord?> NewRecordAsync(Portfolio portfolio, Rental rental)
    {
        if (rental.Offer is not { } offer)
            return null;
        var record = _picker.RecordOf(portfolio, offer);
        if (rental.Use is { Record: var known } use)
        {
            return use.Answers || record.Addresses.Count == 0 || record.Addresses.SequenceEqual(known.Addresses)
                ? null : known with { Addresses = record.Addresses };
        }
        return rental.IsOpen && (portfolio.Position.Head.Frame >= rental.Deal!.OpenedAt + PendingRequests.Frames
            || await ports.Holders.NewestCredentialAsync(record) is not null) ? record : null;
    }

    /// <summary>Adds to the budget the picked offers that it covers and whose holders can be reached.</summary>
    async Task<(DealBudget Budget, bool LacksMoney, string? Failure)> AddDealsAsync(Portfolio portfolio)
    {
        var budget = portfolio.ToBudget();
        if (portfolio.Needed == 0 || (portfolio.Vacancies <= 0 && !portfolio.Rentals.Any(one => one.IsRenewable)))
            return (budget, false, null);
        if (budget.Funds < budget.Deposit)
            return (budget, true, null);
        var (offers, failure) = await _offers.AllAsync();
        var picked = _picker.Pick(portfolio, offers).ToList();
        var trial = picked.Aggregate(budget, static (some, one) => some.With(one.Slot) ?? some);
        var covered = picked.FindAll(one => trial.Slots.Contains(one.Slot));
        var answers = await Task.WhenAll(covered.Select(one => ports.Holders.GetHeaderAsync(one.Holder)));
        foreach (var ((holder, slot), answer) in covered.Zip(answers))
        {
            if (answer.Failure is { Fault: not HolderFault.Unauthorized })
                _picker.OnSilent(holder.Key, portfolio.Position.Head.Frame);
            else
            {
                budget = budget.With(slot)!;
                _offers.Add(offers.FirstOrDefault(offer => offer.Holder == holder.Key) ?? _offers.Find(holder.Key)!);
            }
        }
        return (budget, covered.Count < picked.Count, failure);
    }

    async Task<string?> SubmitAsync(IReadOnlyList<IMarketRequest> requests, MarketPosition position)
    {
        // A majority must know that no stripe needs the holder.
        if (requests.Any(static request => request is EndDeal))
            await ports.ReplicateAsync();
        string? failure = null;
        foreach (var request in requests)
        {
            var refusal = await market.SubmitAsync(request, position);
            // Anyone can send the account a coin that is not worth its fee, and a low level releases nothing.
            if (refusal is null || request is FundEscrow or ReleaseAllowance)
                _planner.Pending.Add(request, position.Head);
            else
                failure ??= refusal;
        }
        return failure;
    }
}
