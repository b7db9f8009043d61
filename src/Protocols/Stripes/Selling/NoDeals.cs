using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;

namespace QuilActors.Protocols.Stripes;

/// <summary>What a holder has found out about its offer's chances.</summary>
/// <param name="Offers">All of the market's.</param>
/// <param name="IsSilent">None of the offer's addresses has answered the holder's own call.</param>
sealed record OfferSurvey(OfferList Offers, MarketTerms Terms, bool IsSilent);

/// <summary>Tells why a holder on a market has no deal, by the rules with which accounts choose offers.</summary>
static class NoDeals
{
    public const string Full = "full", Small = "small", Price = "price", Silent = "silent", NoAccounts = "no-accounts",
        Undrawn = "undrawn";

    /// <summary>The holders of the smallest useful code.</summary>
    const int OffersMin = 3;

    /// <summary>Whether <see cref="Explain"/> can use a survey.</summary>
    public static bool NeedsSurvey(HolderProcessView view)
        => view.Market is { State: OfferStates.Offered } market && !HasDeal(market);

    /// <param name="survey">Null if the offers could not be read.</param>
    /// <returns>Null if it has a deal, or serves only its own account.</returns>
    public static NoDealsView? Explain(HolderProcessView view, OfferSurvey? survey)
    {
        if (view.Market is not { State: not OfferStates.Own } market || HasDeal(market))
            return null;
        if (market.State != OfferStates.Offered)
        {
            var advice = market.State == OfferStates.Unreachable ? MappingAdvice(view) : "";
            return new(market.State, WithoutOffer(market.State) + advice);
        }
        return survey?.Offers.Offers.FirstOrDefault(one => one.Holder == view.Key) is { } own
            ? Compare(view, own, survey)
            : new(Undrawn, "no account has drawn its offer yet; ask again for a comparison with the other offers");
    }

    static bool HasDeal(HolderMarketView market) => market.Deals.Any(
        static deal => deal is { IsUnknown: false, IsInTrash: false, LimitBytes: > 0 });

    static string MappingAdvice(HolderProcessView view) => view.PortMapping is not null ? ""
        : "; to have a home router forward its port, repeat `quil holder init` with --map-port or add "
            + "quil.holder.map-port = on to its settings, and restart it";

    static string WithoutOffer(string state) => state switch
    {
        OfferStates.Connecting => "it has not read the market yet",
        OfferStates.Closed => "the market is not open",
        OfferStates.Unreachable => "it has no address that accounts may dial, and so no offer",
        OfferStates.Earning => "its tickets have not earned the bond yet, so it has no offer",
        OfferStates.Offering => "its offer is not final yet",
        OfferStates.Leaving or OfferStates.Left => "it has withdrawn its offer; `quil holder leave --cancel` renews it",
        _ => "it has no bond yet, and so no offer",
    };

    static NoDealsView Compare(HolderProcessView view, StorageOffer own, OfferSurvey survey)
    {
        var (offers, least) = (survey.Offers.Offers, survey.Terms.DealBytesMin);
        var priceMax = OfferDraw.PriceMax(offers);
        if (own.SizeBytes < least)
            return new(Small, $"it offers less than the smallest deal, {least >> 20} MiB; raise quil.holder.size");
        if (own.ComparedPrice > priceMax)
        {
            return new(Price, $"its price and read price add up to {Amounts.Quil(own.ComparedPrice)}, but accounts "
                + $"that find enough other offers pay at most {Amounts.Quil(priceMax)}; lower quil.holder.price");
        }
        // Many routers forward a mapped port only for calls from outside.
        if (survey.IsSilent && view.PortMapping?.Address is null)
        {
            return new(Silent, $"{string.Join(", ", own.Addresses)} cannot be reached from this machine, and accounts "
                + "pass over an offer that does not answer; check quil.p2p.announce, the firewall and the router's "
                + "port forwarding (some routers forward only calls from outside), or set quil.p2p.relays"
                + MappingAdvice(view));
        }
        if (view.FreeBytes <= 0)
            return new(Full, "its disk has no room for a piece; free some space");
        var rivals = offers.Where(one => !one.IsLeaving && one.ComparedPrice <= priceMax).ToList();
        if (survey.Offers.Head.Totals.PaidBytes == 0)
        {
            return new(NoAccounts, "no account stores anything on this market yet" + (rivals.Count >= OffersMin ? ""
                : $"; the code 2/3 needs {OffersMin} offers, and the market has {rivals.Count}"));
        }
        var share = 100 * (double)own.Bond / rivals.Sum(static one => (double)one.Bond);
        return new(Undrawn, "no account has drawn its offer yet; accounts draw by bond when they begin to store or "
            + FormattableString.Invariant($"replace a holder, and it has {share:0.##} % of the bonds of ")
            + $"{rivals.Count} offers; they also pass over an offer whose port a firewall blocks");
    }
}
