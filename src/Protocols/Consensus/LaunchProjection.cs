using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Who gets the emission of some time, in QUIL and for display only.</summary>
readonly record struct LaunchIncome(double Members, double Holders, double Tickets, double Burned)
{
    public double Supply => Members + Holders + Tickets;

    public static LaunchIncome operator +(LaunchIncome left, LaunchIncome right) => new(left.Members + right.Members,
        left.Holders + right.Holders, left.Tickets + right.Tickets, left.Burned + right.Burned);
}

/// <summary>Projects a new network's first year with the chain's reward policy. Its market is open from the start, it
/// has up to eight members, and holders and miners arrive at an even rate.</summary>
/// <param name="Holders">At the end of the year. Each has sold <see cref="HolderBytes"/>.</param>
/// <param name="Cores">Those that make tickets at the end of the year.</param>
/// <param name="EmptyDays">Before the first holder has a deal; fewer than a year's.</param>
sealed record LaunchProjection(int Holders = 100, int Cores = 100, int EmptyDays = 7)
{
    public const int Days = 365;

    public const ulong HolderBytes = 2 * MarketTerms.TiB;

    /// <summary>One day of a network that stays as it is. The pot's overflow, a few percent, counts as collected.
    /// </summary>
    public static LaunchIncome OfDay(ConsensusProfile profile, ulong dealBytes, double cores)
    {
        var policy = new ScoreUnitReward(profile.SlotMilliseconds, profile.EmissionDifficulty);
        var work = new FrameWork(Bytes32.Zero, [], dealBytes, Rings: 1) { DealBytes = dealBytes };
        if (profile.IsFairLaunch)
        {
            work = work with { Launch = LaunchPhase.Open, CollectedUnits = 0 };
            var share = (double)LaunchShares.TicketShare(policy.Reward(work).EmissionUnits);
            var winners = Math.Min(1, FairLaunch.WinnersAtCeiling(profile, cores));
            work = work with { CollectedUnits = (ulong)(share * winners) };
        }
        var (reward, tickets) = (policy.Reward(work), Daily(work.CollectedUnits ?? 0));
        return new(Of(Bytes32.Zero), Of(DealPool.Address), tickets, Of(LaunchShares.TicketsAddress) - tickets);

        double Of(Bytes32 address) => Daily(reward.Provers.FirstOrDefault(one => one.Prover == address)?.Units ?? 0);

        double Daily(UInt128 units)
            => (double)units / Emission.UnitsPerQuil * TimeSpan.MillisecondsPerDay / profile.SlotMilliseconds;
    }

    /// <summary>The totals after each day, from day 0 to <see cref="Days"/>.</summary>
    public IReadOnlyList<LaunchIncome> Totals(ConsensusProfile profile)
    {
        var totals = new LaunchIncome[Days + 1];
        for (var day = 1; day <= Days; day++)
        {
            var holders = Math.Ceiling((double)Holders * Math.Max(0, day - EmptyDays) / (Days - EmptyDays));
            var cores = Math.Ceiling((double)Cores * day / Days);
            totals[day] = totals[day - 1] + OfDay(profile, (ulong)holders * HolderBytes, cores);
        }
        return totals;
    }
}
