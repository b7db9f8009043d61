using QuilActors.Actors.Market;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;

namespace QuilActors.Gateways.Admin;

/// <summary>Turns a market's records into their JSON.</summary>
static class MarketViews
{
    public static MarketView Of(
        Genesis genesis, ulong frame, MarketTotals totals, IReadOnlyCollection<StorageOffer> offers,
        IReadOnlyCollection<ChainDeal> deals)
    {
        var terms = genesis.Profile.Market;
        var termSeconds = (long)terms.TermFrames * genesis.Profile.SlotMilliseconds / 1_000;
        return new MarketView(genesis.Filter, IsOwn: false, frame, totals.BondPerTiB, termSeconds, totals.PaidBytes)
        {
            Launch = LaunchOf(genesis.Profile, frame, totals),
            OfferCount = offers.Count,
            Offers = [.. offers.OrderByDescending(static offer => offer.Bond).Take(MarketView.ItemsMax).Select(
                static one => new MarketOfferView(one.Holder, one.Addresses, one.SizeBytes, one.Price, one.Bond,
                    one.ReadPrice, one.Compute.Cores, one.Compute.FuelPrice))],
            DealCount = deals.Count,
            Deals = [.. deals.Take(MarketView.ItemsMax).Select(deal => new MarketDealView(deal.Account, deal.Holder,
                StateOf(deal), deal.PaidBytes, deal.LimitBytes, terms.RentPerTerm(deal.PaidBytes, deal.Price),
                deal.Vouchers.Redeemed.Reads, deal.Vouchers.Redeemed.Work))],
        };
    }

    /// <summary>The file with the newest checkpoint and addresses that a light client can verify.</summary>
    public static async Task<MarketFileView> RenewAsync(MarketFile file, IMarketClient client)
    {
        MarketTokenEndpoints.Require(await client.OffersAsync([]));
        if (client.Trust.Checkpoint is { } trusted)
            file = file with { Checkpoint = trusted, Nodes = trusted.Nodes is [] ? file.Nodes : trusted.Nodes };
        return new MarketFileView(file.ToJson());
    }

    static LaunchView? LaunchOf(ConsensusProfile profile, ulong frame, MarketTotals totals)
        => totals.Tickets is not { } pool ? null : new LaunchView(
            pool.Paid, pool.PaidUnits, pool.PayUnits(profile.Tickets),
            ulong.MaxValue / profile.Tickets.TargetAt(pool.Surplus), totals.BurnedUnits,
            profile.Secure ? (int)Math.Round(100 * FairLaunch.PartyShare(profile, pool, frame)) : null)
        { PaysDeals = totals.CountsDeals };

    static string StateOf(ChainDeal deal) => deal switch
    {
        { End: not DealEnd.None } => "ended",
        { ArrearsSince: > 0 } => "arrears",
        { PaidBytes: 0 } => "empty",
        { IdlePeriods: > 1 } => "unproved",
        _ => "active",
    };
}
