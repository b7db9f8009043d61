using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>One holder that an account rents, or is about to.</summary>
/// <param name="Use">Null until it is in the catalog.</param>
/// <param name="Pending">A request that is not final yet.</param>
/// <param name="Offer">Null if it was not read yet. A removed offer has the size 0.</param>
sealed record Rental(Bytes32 Key, HolderUse? Use, ChainDeal? Deal, SetDeal? Pending, StorageOffer? Offer)
{
    /// <summary>It has had no room for a while, for a reason other than the limit.</summary>
    public bool IsFull { get; init; }

    public bool IsOpen => Deal is { End: DealEnd.None };

    public bool IsDraining => Use?.Record.State == HolderState.Draining;

    /// <summary>Whether the account relies on it for the future.</summary>
    public bool IsKept => (IsOpen || Pending is not null) && Offer is not { IsLeaving: true }
        && Use is null or { IsLeaving: false, Condition: not HolderCondition.Lost };

    /// <summary>Its deal has expired, but it still has pieces.</summary>
    public bool IsRenewable => Deal is null or { End: DealEnd.Expired } && Pending is null
        && Use is { Answers: true, IsLeaving: false, UsedBytes: > 0 } && Offer is not { IsLeaving: true };

    public ulong Limit => Deal?.LimitBytes ?? 0;

    public ulong StoredBytes => (ulong?)Use?.UsedBytes ?? Deal?.PaidBytes ?? 0;

    public ulong Size => Math.Min(Offer?.SizeBytes ?? ulong.MaxValue, MarketTerms.DealBytesMax);

    /// <summary>Its share of the budget. A limit stays as it is while a change is pending or the stored size unknown.
    /// </summary>
    public DealSlot ToSlot()
    {
        var (price, limit) = (Deal?.Price ?? Pending!.Price, Math.Max(Limit, Pending?.LimitBytes ?? 0));
        return Pending is null && Use is { Answers: true, UsedBytes: { } used }
            ? new DealSlot(Key, price, limit, (ulong)used, IsFull ? limit : Size)
            : new DealSlot(Key, price, limit, limit, limit);
    }
}

/// <summary>An account's holders and deals at one final frame of its market.</summary>
sealed record Portfolio(MarketTerms Terms, StorageDemand Demand, MarketPosition Position, IReadOnlyList<Rental> Rentals)
{
    public UInt128 Budget => Demand.Catalog.Market!.Budget;

    public VoucherPlan Vouchers { get; init; } = VoucherPlan.None;

    /// <summary>The holders with room without which nothing can be striped.</summary>
    public int Needed => Budget > 0 && Demand.Catalog.Code is { Parity: > 0 } code ? code.N : 0;

    /// <summary>A third more than needed, so that repairs can start at once and need no market.</summary>
    public int Wanted => Needed + ((Needed + 2) / 3);

    /// <summary>The holders with room, including the account's own as far as their zones allow.</summary>
    public int Usable => Rentals.Count(static one => one is { IsKept: true, IsFull: false })
        + Demand.Holders.Where(static one => one is { Record.IsRented: false, IsLeaving: false }
                && one.Condition is not (HolderCondition.Lost or HolderCondition.Full))
            .CountBy(static one => one.Record.Zone?.ToUpperInvariant() ?? one.Record.Key.ToString())
            .Sum(zone => Math.Min(zone.Value, Demand.Catalog.Code?.ZonePiecesMax ?? 0));

    /// <summary>How many offers to draw.</summary>
    public int Vacancies => Math.Min(Wanted - Usable,
        StorageChangeRules.HoldersMax - Demand.Holders.Count - Rentals.Count(static one => one.Use is null));

    public UInt128 RentOf(IEnumerable<ChainDeal> deals)
        => deals.Aggregate(UInt128.Zero, (sum, deal) => sum + Terms.RentPerTerm(deal.PaidBytes, deal.Price));

    /// <summary>The limit that lets any holder replace any other, with room to grow during a change of limits.
    /// </summary>
    public ulong WantedLimit(int pieceBytes)
    {
        var (catalog, k) = (Demand.Catalog, Demand.Catalog.Code?.K ?? 1);
        var share = Rentals.Select(static one => one.Use?.UsedBytes ?? 0).Append(catalog.StripedBytes / k).Max();
        return (ulong)(((share + (catalog.UnstripedBytes / k)) * 3 / 2) + (16L * pieceBytes));
    }

    /// <summary>Holders that are lost or being drained do not count, or they could never be replaced.</summary>
    public DealBudget ToBudget()
    {
        var (escrow, deposit) = (Position.Escrow, Terms.Deposit(Position.Head.Totals.BondPerTiB));
        var (kept, funds, bound) = (Rentals.Where(static one => one.IsKept).ToList(), escrow.Balance, escrow.Reserved);
        foreach (var rental in kept)
        {
            if (rental.Deal is { } deal) funds += Terms.RentPerTerm(deal.LimitBytes, deal.Price);
            else bound += deposit;
        }
        funds -= UInt128.Min(funds, bound);
        // The chain has yet to count the fees and the rent of the running period.
        return new DealBudget(Terms, Budget, funds - (funds / 8), deposit, kept.ConvertAll(static one => one.ToSlot()));
    }
}
