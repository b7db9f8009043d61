using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;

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
            + (state.Scores.GetValueOrDefault(ValidatorPool.Address)?.Accrued ?? UInt128.Zero);
        var unpaid = market.Totals.PoolUnits + state.Validators.Pot.Units;
        if (emitted != unpaid + market.Totals.BurnedUnits + Sum(market, one => one.EmissionEarned))
            return "does not account for the pool's emission";
        if (Sum(market, static one => one.RentPaid) != Sum(market, static one => one.RentEarned))
            return "has other rent paid than received";
        if (market.Escrows.Any(static one => one.Balance > one.Funded + one.RentEarned + one.EmissionEarned))
            return "overdraws an escrow";
        return market.Escrows.Any(one => one.Bond != (market.Offers.Find(one.Owner)?.Bond ?? UInt128.Zero))
            ? "has an offer whose bond is not locked" : null;
    }

    public static bool PaysBeforeFinal(MarketState before, ChainState now) => now.Market.Deals.Root != before.Deals.Root
        && now.Market.Deals.Any(deal => deal.Challenge is { IsAnswered: true } paid && paid.Frame > now.Final);

    static UInt128 Sum(MarketState market, Func<Escrow, UInt128> units)
        => market.Escrows.Aggregate(UInt128.Zero, (sum, escrow) => sum + units(escrow));
}
