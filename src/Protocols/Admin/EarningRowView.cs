namespace QuilActors.Protocols.Admin;

/// <summary>What one kind of work has earned a holder in all: quantity x unit reward = units.</summary>
/// <param name="Kind">One of: tickets, rent, emission, reads, jobs, votes, frames.</param>
/// <param name="Unit">What the quantity counts: winners, TiB-days, GiB read, Gfuel (10^9 fuel), votes or frames.
/// </param>
/// <param name="Quantity">Absent if the holder knows no price from which to estimate it.</param>
/// <param name="Units">As proved by its escrow.</param>
/// <param name="DailyUnits">The mean for a day over about the last seven periods.</param>
sealed record EarningRowView(string Kind, string Unit, double? Quantity, UInt128 Units, UInt128 DailyUnits)
{
    /// <summary>The mean pay for a quantity of one, in units; absent without a quantity.</summary>
    public double? UnitReward => Quantity > 0 ? (double)Units / Quantity : null;

    /// <summary>Some of the quantity is derived from the pay and a present price.</summary>
    public bool IsEstimate { get; init; }
}
