using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Describes a holder to its operator.</summary>
static class HolderViews
{
    public static HolderProcessView Of(string name, HolderAccounts accounts, Instant? lastRequest, string? problem)
    {
        var (size, free) = accounts.Space();
        var held = accounts.Deals.Where(static deal => !deal.Core.Trash.HasDeal).ToList();
        var (own, logs) = (accounts.Own?.Core, held.ConvertAll(static deal => deal.Core.Log));
        return new HolderProcessView(name, accounts.Options.Key, own?.Account, own?.Log.Newest?.Epoch ?? 0,
            own?.Log.Deal.Revision ?? 0, size, logs.Sum(static log => log.Deal.Pieces.Bytes), free,
            logs.Sum(static log => (long)log.Deal.Pieces.Count), logs.Sum(static log => (long)log.Damaged.Count),
            lastRequest, problem ?? accounts.Problem)
        {
            UnlistedPieces = held.Sum(static deal => (long)deal.Core.Unlisted.Count),
            UnlistedBytes = held.Sum(static deal => deal.Core.Unlisted.Bytes),
            TrashPieces = accounts.Deals.Sum(static deal => deal.TrashPieces),
            TrashBytes = accounts.TrashBytes,
            TrashSeconds = (long)accounts.Options.TrashTime.TotalSeconds,
        };
    }

    public static HolderMarketView Of(
        HolderAccounts accounts, HolderMarket market, string? problem, PayoutLog? payouts = null)
    {
        var (position, address) = (market.Position, ChainHashes.AddressOf(accounts.Options.Key));
        var escrow = position?.Escrow ?? new Escrow(address);
        var state = accounts.Own is not null ? OfferStates.Own : market.Plan?.State ?? OfferStates.Connecting;
        return new HolderMarketView(state, CoinAddress.Format(address), position?.Head.Frame ?? 0)
        {
            ChainAddress = CoinAddress.Format(address, market.Chain),
            Problem = problem,
            SlotMilliseconds = market.Profile.SlotMilliseconds,
            TermFrames = market.Profile.Market.TermFrames,
            OfferedBytes = position?.Offer?.SizeBytes ?? 0,
            PriceUnits = position?.Offer?.Price ?? 0,
            ReadPriceUnits = position?.Offer?.ReadPrice ?? 0,
            Cores = position?.Offer?.Compute.Cores ?? 0,
            FuelPriceUnits = position?.Offer?.Compute.FuelPrice ?? 0,
            NeededUnits = market.Plan?.NeededUnits ?? UInt128.Zero,
            FundedUnits = escrow.Funded,
            RentUnits = escrow.RentEarned,
            ReadUnits = escrow.Vouchers.ReadsEarned,
            WorkUnits = escrow.Vouchers.WorkEarned,
            UnredeemedUnits = accounts.Deals.Aggregate(
                UInt128.Zero, static (sum, deal) => sum + deal.Core.Billing.UnredeemedUnits),
            EmissionUnits = escrow.EmissionEarned,
            TicketUnits = escrow.Tickets.Units,
            Earnings = position is null ? [] : EarningRows.Of(position,
                accounts.Deals.Select(static deal => deal.Record).OfType<ChainDeal>(), payouts ?? PayoutLog.Empty,
                market.Profile),
            FeeUnits = escrow.FeesPaid,
            ClaimedUnits = escrow.Withdrawn,
            BondUnits = escrow.Bond,
            AvailableUnits = escrow.Available,
            BondUnlocksAt = position?.Offer is { IsLeaving: true } ? escrow.BondUnlocksAt : null,
            Deals = [.. accounts.Deals.Select(deal => Of(deal, market.Profile.Market))],
        };
    }

    public static string Describe(HolderMarketView view) => view.State switch
    {
        OfferStates.Own => "it earns on its account's own chain",
        OfferStates.Connecting => "the market has not answered yet",
        OfferStates.Closed => "the market is not open; its members must run `quil market open`",
        OfferStates.Unreachable => "accounts can dial none of its addresses; set quil.p2p.announce to a public IP "
            + "address, turn on quil.holder.map-port behind a router, or set quil.p2p.relays",
        OfferStates.Unfunded => $"send {Amounts.Quil(view.NeededUnits)} to {view.ShownAddress} for the bond; the "
            + "offer is made when they arrive",
        OfferStates.Earning => $"its tickets are earning the bond, which lacks {Amounts.Quil(view.NeededUnits)}; "
            + "it makes an offer as soon as they cover the smallest one",
        OfferStates.Offered when view.NeededUnits > 0
            => "its offer is on the market, and grows as its tickets earn the rest of the bond",
        OfferStates.Offering => "waiting until its bond and offer are final",
        OfferStates.Offered => "its offer is on the market",
        OfferStates.Leaving => "it is leaving; keep it running until the accounts have moved their pieces",
        _ => "it has left the market; `quil token claim` turns its balance into a coin",
    };

    public static string? Describe(DealNotice notice) => notice switch
    {
        DealNotice.Arrears => "rent is unpaid",
        DealNotice.OverLimit => "it stores more than it pays for",
        DealNotice.Ended => "the deal has ended",
        DealNotice.Leaving => "this holder is leaving",
        _ => null,
    };

    static HolderDealView Of(HeldDeal deal, MarketTerms terms)
    {
        var (standing, record) = (deal.Core.Log.Standing, deal.Record);
        return new HolderDealView(deal.Core.Account ?? default, deal.Core.Log.Deal.Pieces.Bytes,
            deal.Core.RetainedBytes, record?.PaidBytes ?? 0, record?.LimitBytes ?? standing.LimitBytes,
            record?.Price ?? 0, record?.Arrears ?? UInt128.Zero, Describe(standing.Notice),
            standing.Notice == DealNotice.None ? null : standing.NoticeAt + terms.TermFrames,
            record?.Challenge is not { } last ? null : new HolderPeriodView(last.Frame, last.IsAnswered,
                !last.IsAnswered && deal.FailedSeed == last.Seed, last.Pay.ByteFrames,
                terms.Rent(last.Pay.ByteFrames, record.Price), last.Pay.EmissionUnits))
        {
            IsUnknown = deal.IsUnknown,
            IsInTrash = deal.Core.Trash.HasDeal,
            Vouchers = Of(deal.Core.Billing, record?.Vouchers ?? default),
        };
    }

    static HolderVoucherView? Of(DealBilling billing, DealVouchers deal) => deal == default ? null : new(
        deal.ReadPrice, billing.Paid.Reads, billing.Paid.Work, deal.Redeemed.Sum, deal.Allowance, billing.SlowedReads);
}
