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

    /// <summary>The turns of an open chain have two parts. The first closes the period and fixes the piece list. The
    /// second gives the challenge a seed from a later checkpoint. The whole queue waits for a late seed.</summary>
    /// <param name="seedExpected">The frame by which a list that is fixed now normally has its seed.</param>
    /// <param name="seedAfter">The first seed whose checkpoint follows a frame; null until there is one.</param>
    public static MarketState TakeSeeded(
        MarketState market, MarketTerms terms, ulong frame, ulong final, ulong seedExpected,
        Func<ulong, Bytes32?> seedAfter)
    {
        if (frame > final + terms.PeriodFrames)
            return market;
        for (var left = 2 * MarketTerms.ChallengesPerFrameMax; left > 0 && !market.Schedule.IsEmpty; left--)
        {
            var (due, key) = market.Schedule[0];
            if (due > frame)
                break;
            var deal = market.Deals.Find(key)!;
            if (deal.OpenChallenge is not { AwaitsSeed: true } challenge)
            {
                market = Close(market, deal.AccruedTo(frame, market.Totals.PoolIndex, terms), terms, Bytes32.Zero);
                if (market.Deals.Find(key) is { Challenge: not null } closed)
                    market = market.With(closed with { Due = seedExpected }, terms);
                continue;
            }
            if (seedAfter(challenge.Frame) is not { } seed)
                break;
            // However late the seed is, the holder has most of a period to answer.
            due = Math.Max(challenge.Frame + terms.PeriodFrames, frame + (3 * terms.PeriodFrames / 4));
            challenge = challenge with { Seed = DealChallenge.SeedOf(seed, key) };
            market = market.With(deal with { Challenge = challenge, Due = due }, terms);
        }
        return market;
    }

    static MarketState Close(MarketState market, ChainDeal deal, MarketTerms terms, Bytes32 seed)
    {
        if (deal.OpenChallenge is { } missed)
            market = market with { Totals = market.Totals.WithForfeit(missed.Pay.EmissionUnits) };
        if (deal.IsReleasing && deal.AccruedAt >= deal.Vouchers.ReleasedAt)
            deal = deal.Released();
        var awaitsVouchers = deal.Vouchers.Locked > 0 && deal.AccruedAt < deal.Vouchers.ReleasedAt;
        if (deal.End != DealEnd.None && deal.Accrued.IsEmpty && !awaitsVouchers)
            return market.Without(deal, terms);
        if (deal.End == DealEnd.None && (IsAbandoned(deal, terms) || market.IsOpen != deal.IsBonded))
            deal = deal.Ended(DealEnd.Expired, terms);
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
