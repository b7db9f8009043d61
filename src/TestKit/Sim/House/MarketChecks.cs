using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The storage market's part of invariants I6 and I8.</summary>
static class MarketChecks
{
    /// <summary>The units that entered escrows from coins, and left them as coins, between two states.</summary>
    public static (UInt128 Entered, UInt128 Left) CoinFlow(MarketState before, MarketState now) => (
        Sum(now, static one => one.Funded) - Sum(before, static one => one.Funded),
        Sum(now, static one => one.Withdrawn) - Sum(before, static one => one.Withdrawn));

    /// <summary>Null if the pools, the escrows and the bonds account for every unit.</summary>
    public static string? SupplyFault(ChainState state)
    {
        var market = state.Market;
        var emitted = (state.Scores.GetValueOrDefault(DealPool.Address)?.Accrued ?? UInt128.Zero)
            + (state.Scores.GetValueOrDefault(ValidatorPool.Address)?.Accrued ?? UInt128.Zero)
            + (state.Scores.GetValueOrDefault(LaunchShares.TicketsAddress)?.Accrued ?? UInt128.Zero);
        var unpaid = market.Totals.PoolUnits + state.Validators.Pot.Units + (market.Totals.Tickets?.PotUnits ?? 0);
        if (emitted != unpaid + market.Totals.BurnedUnits + Sum(market, one => one.EmissionEarned + one.Tickets.Units))
            return "does not account for the pool's emission";
        if (Sum(market, static one => one.RentPaid) != Sum(market, static one => one.RentEarned))
            return "has other rent paid than received";
        if (Sum(market, static one => one.Vouchers.Paid) != Sum(market, static one => one.Vouchers.Earned))
            return "has other vouchers paid than received";
        if (market.Escrows.Any(static one => one.Balance
            > one.Funded + one.RentEarned + one.EmissionEarned + one.Vouchers.Earned + one.Tickets.Units))
            return "overdraws an escrow";
        if (market.Escrows.Any(static one => one.Vouchers.Locked > one.Balance))
            return "has spent money that was locked for vouchers";
        return market.Escrows.Any(one => one.Bond != (market.Offers.Find(one.Owner)?.Bond ?? UInt128.Zero))
            ? "has an offer whose bond is not locked" : null;
    }

    /// <summary>Null if no allowance was exceeded, lowered or released early, and none was redeemed too often.
    /// </summary>
    public static string? AllowanceFault(MarketState before, FinalMarket now, MarketTerms terms)
    {
        foreach (var old in before.Deals.Where(static deal => deal.Vouchers.Locked > 0))
        {
            var was = old.Vouchers;
            if (now.State.Market.Deals.Find(old.Key) is not { } deal || deal.OpenedAt != old.OpenedAt)
            {
                var paid = now.State.Market.EscrowOf(old.Holder).Vouchers.Earned
                    - before.EscrowOf(old.Holder).Vouchers.Earned;
                if (now.Header.Number < was.ReleasedAt && paid < was.Locked)
                    return "has released an allowance early";
            }
            else if (deal.Vouchers.Allowance < Math.Max(
                old.IsReleasing && now.Header.Number >= was.ReleasedAt ? 0 : was.Allowance, deal.Vouchers.Redeemed.Sum))
                return "has lowered or exceeded an allowance";
            else if (deal.Vouchers.Redeemed != was.Redeemed
                && deal.Vouchers.RedeemableAt < was.RedeemableAt + terms.PeriodFrames)
                return "has redeemed twice in a period";
        }
        return null;
    }

    /// <summary>Tries a genuine voucher against a final state, as soon as its deal could be redeemed again.</summary>
    /// <returns>Null if it would pay at most what it adds to its own deal, and change no emission.</returns>
    public static string? ReplayFault(ChainState state, Voucher voucher, MarketTerms terms)
    {
        var market = state.Market;
        if (market.Deals.Find(voucher.Deal) is not { Vouchers: var known } deal || new DealRules(
            state, market, known.RedeemableAt, terms, deal.Holder).Redeem(voucher, 0).Market is not { } next)
            return null;
        var paid = next.EscrowOf(deal.Holder).Balance - market.EscrowOf(deal.Holder).Balance;
        return voucher.OpenedAt != deal.OpenedAt ? "pays a voucher of an earlier deal"
            : known.Redeemed.Sum + paid > Math.Min(voucher.Total.Sum, known.Allowance) ? "pays a voucher twice"
            : next.Totals != market.Totals ? "lets a voucher change the emission"
            : null;
    }

    public static bool PaysBeforeFinal(MarketState before, ChainState now) => now.Market.Deals.Root != before.Deals.Root
        && now.Market.Deals.Any(deal => deal.Challenge is { IsAnswered: true } paid && paid.Frame > now.Final);

    static UInt128 Sum(MarketState market, Func<Escrow, UInt128> units)
        => market.Escrows.Aggregate(UInt128.Zero, (sum, escrow) => sum + units(escrow));
}
