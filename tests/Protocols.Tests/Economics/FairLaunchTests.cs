using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>Small runs of the trials of a fair launch in docs/concepts/economics.md.</summary>
public sealed class FairLaunchTests
{
    const int Frames = 40_000;

    static readonly ConsensusProfile Fair = ConsensusProfile.Mainnet with { IsFairLaunch = true };

    [Fact]
    public void A_tenth_of_the_squarings_earns_the_same_with_one_key_or_1000_but_not_if_keys_are_paid()
    {
        var outcome = TicketTrial.Run(2 * Frames, new(20), new(20, Keys: 1_000), new(160, Keys: 160));
        Assert.True(AreEqual(outcome.Incomes), $"{outcome.ShareOf(0)} and {outcome.ShareOf(1)}");
        Assert.False(AreEqual(outcome.PerKey));

        static bool AreEqual(double[] incomes) => Math.Abs((incomes[1] / incomes[0]) - 1) <= 0.05;
    }

    [Theory]
    [InlineData(1, 0.009, 0.013)]
    [InlineData(10, 0.1, 0.12)]
    [InlineData(100, 0.94, 1)]
    public void Miners_collect_by_their_cores_up_to_the_share_and_the_founders_have_at_most_a_hundredth(
        int cores, double least, double most)
    {
        var days = Tier.Count(fast: 4, all: 4, soak: LaunchProjection.Days);
        var outcome = TicketTrial.Run(days * TicketTrial.DayFrames, new Miner(cores, cores));
        Assert.InRange(outcome.Collected, least, most);
        Assert.InRange(outcome.FoundersShare, 0.0095, 0.01);
    }

    [Fact]
    public void Leaving_out_tickets_lowers_the_founders_pay_down_to_that_of_a_closed_market()
    {
        var all = PayOf(new(10), new(10));
        Assert.InRange(PayOf(new(10), new(10) { IsLeftOut = true }) / all, 0.45, 0.55);
        Assert.Equal(0.3456, PayOf(new Miner(20) { IsLeftOut = true }), 1e-9);

        static double PayOf(params Miner[] miners)
            => (double)TicketTrial.Run(TicketTrial.DayFrames, miners).Days[^1].Founders / Emission.UnitsPerQuil;
    }

    [Theory]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    [InlineData(false, false, 1 / 3.0)]
    public void Grinding_hoarding_and_censoring_gain_less_than_a_twentieth(bool grinds, bool hoards, double leads)
    {
        var miner = new Miner(20) { Grinds = grinds, Hoards = hoards, Leads = leads };
        Assert.InRange(TicketTrial.Run(Frames, miner, new(180, Keys: 180)).ShareOf(0), 0.09, 0.105);
    }

    [Fact]
    public void A_hundredfold_burst_is_paid_no_more_and_the_target_catches_up_within_three_hours()
    {
        var outcome = TicketTrial.Run(3_000, new(20), new(2_000) { FromFrame = 500 });
        Assert.InRange(outcome.Collected, 0.8, 1);
        Assert.InRange(outcome.FullFrames, 100, 1_080);
    }

    [Theory]
    [InlineData(100, 0.5)]
    [InlineData(1_000, 0.09)]
    public void A_party_with_100_cores_gets_the_share_that_voters_are_warned_of(int others, double share)
    {
        var outcome = TicketTrial.Run(Frames / 4, new(FairLaunch.PartyCores), new(others, others));
        Assert.Equal(share, outcome.ShareOf(0), 0.015);
    }

    [Theory]
    [InlineData(0, 0, 1)]
    [InlineData(0, 1_000, 0.52)]
    [InlineData(3 * 360, 1_000, 0.12)]
    public void The_warning_estimates_the_other_miners(ulong surplus, ulong paid, double share) => Assert.Equal(
        share, FairLaunch.PartyShare(Fair, new TicketPool { Surplus = surplus, Paid = paid }, 1_000), 0.01);

    [Fact]
    public void An_empty_day_is_no_windfall_and_one_ticket_pays_the_smallest_bond()
    {
        var hundred = LaunchProjection.OfDay(ConsensusProfile.Mainnet, 100 * LaunchProjection.HolderBytes, 0).Supply;
        var empty = LaunchProjection.OfDay(Fair, 0, 1);
        Assert.Equal(452, LaunchProjection.OfDay(ConsensusProfile.Mainnet, 0, 0).Members / hundred, 1.0);
        Assert.Equal(3.5, (empty.Supply + empty.Burned) / hundred, 0.05);
        Assert.Equal(3.43, empty.Members, 0.01);
        Assert.Equal(343, empty.Tickets, 1.0);
        var tickets = FairLaunch.WinnersAtCeiling(Fair, 1) * 8_640;
        Assert.True(empty.Tickets / tickets * 8e9 > (double)MarketTerms.Mainnet.OfferBond(0, FairLaunch.SuggestedBond));
    }

    [Fact]
    public void The_members_get_most_of_the_first_year_unless_the_launch_is_fair()
    {
        var (founders, fair) = (Year(ConsensusProfile.Mainnet), Year(Fair));
        Assert.InRange(founders.Members / founders.Supply, 0.8, 0.9);
        Assert.Equal(1 / 101.0, fair.Members / fair.Supply, 1e-6);
        Assert.Equal(0, fair.Holders);

        static LaunchIncome Year(ConsensusProfile profile) => new LaunchProjection().Totals(profile)[^1];
    }
}
