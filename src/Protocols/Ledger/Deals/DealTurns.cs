using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The challenge schedule. Deals that are due queue for their turn, so a frame's work does not depend on the
/// number of deals; a long queue lengthens the period instead.</summary>
static class DealTurns
{
    /// <summary>Closes the periods of the deals that are due, and challenges them.</summary>
    /// <param name="frame">The newest executed frame.</param>
    /// <param name="final">The newest final frame. Holders see only final challenges, so turns wait for it.</param>
    /// <param name="selector">Unknown when the executed requests were signed.</param>
    public static MarketState Take(MarketState market, MarketTerms terms, ulong frame, ulong final, Bytes32 selector)
    {
        if (frame > final + terms.PeriodFrames)
            return market;
        for (var left = MarketTerms.ChallengesPerFrameMax; left > 0 && !market.Schedule.IsEmpty; left--)
        {
            var (due, key) = market.Schedule[0];
            if (due > frame)
                break;
            var deal = market.Deals.Find(key)!.AccruedTo(frame, market.Totals.PoolIndex, terms);
            market = Close(market, deal, terms, DealChallenge.SeedOf(selector, key));
        }
        return market;
    }

    static MarketState Close(MarketState market, ChainDeal deal, MarketTerms terms, Bytes32 seed)
    {
        if (deal.OpenChallenge is { } missed)
            market = market with { Totals = market.Totals.WithForfeit(missed.Pay.EmissionUnits) };
        if (deal.End != DealEnd.None && deal.Accrued.IsEmpty)
            return market.Without(deal, terms);
        if (deal.End == DealEnd.None && (IsAbandoned(deal, terms) || market.IsOpen != deal.IsBonded))
            deal = deal with { End = DealEnd.Expired, LimitBytes = 0 };
        deal = deal with
        {
            Challenge = deal.Accrued.IsEmpty ? null
                : new DealChallenge(deal.AccruedAt, seed, deal.Content, deal.Accrued, IsAnswered: false),
            Accrued = default,
            Due = deal.AccruedAt + terms.PeriodFrames,
            IdlePeriods = (ushort)(deal.IdlePeriods + 1),
            Commits = 0,
        };
        return market.With(deal, terms);
    }

    /// <summary>A deal that was empty until this period still gets one challenge to answer.</summary>
    static bool IsAbandoned(ChainDeal deal, MarketTerms terms)
        => deal.IdlePeriods >= terms.IdlePeriodsMax && (deal.OpenChallenge is not null || deal.Accrued.IsEmpty);
}
