using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Validators;

public sealed class ValidatorPayTests
{
    [Fact]
    public void Frames_and_votes_are_paid_as_score_times_unit_reward()
    {
        var open = OpenMarket.HandedOver();
        open.Market.Run(400);
        var before = open.Holders.Select(holder => open.Of(holder).Pay).ToList();
        open.Market.Run(64);
        var unit = (double)open.Head.Reward.EmissionUnits / (double)open.Head.Reward.ScoreTotal * (1L << 32);
        var (frames, votes) = (0UL, 0UL);
        foreach (var (holder, old) in open.Holders.Zip(before))
        {
            var pay = open.Of(holder).Pay;
            var (led, cast) = (pay.Frames - old.Frames, pay.Votes - old.Votes);
            var points = (WorkScore.LeaderWeight * led) + (ValidatorPool.VoteWeight * cast);
            Assert.Equal(points * unit, (double)(pay.Units - old.Units), tolerance: 0.001 * points * unit);
            Assert.True(open.Market.EscrowOf(holder).EmissionEarned > pay.Units);
            (frames, votes) = (frames + led, votes + cast);
        }
        Assert.Equal((64UL, 64UL), (frames, votes));
    }

    [Fact]
    public void Leaving_out_a_vote_pays_nobody_more()
    {
        var (fair, censored) = (OpenMarket.HandedOver(), OpenMarket.HandedOver());
        var victim = censored.Minor.Address;
        censored.Offline.Add(victim);
        fair.Market.Run(32);
        censored.Market.Run(32);
        var loss = fair.State.Registry.Find(victim)!.Pay.Units - censored.State.Registry.Find(victim)!.Pay.Units;
        Assert.True(loss > 0);
        Assert.Equal(fair.Market.State.Totals.BurnedUnits + loss, censored.Market.State.Totals.BurnedUnits);
        Assert.All(fair.Holders.Where(holder => holder.Address != victim),
            holder => Assert.Equal(fair.Of(holder).Pay, censored.Of(holder).Pay));
    }

    [Fact]
    public void Missed_votes_cost_the_seat_but_not_the_bond()
    {
        var open = OpenMarket.HandedOver();
        var holder = open.Minor;
        open.Offline.Add(holder.Address);
        open.Market.RunUntil(() => open.State.Rotation.Draws.Any(draw => draw.IsEarly));
        open.Market.RunUntil(() => open.Of(holder).Seats == 0);
        Assert.True(open.Of(holder).Pay.MissedVotes >= TestMarket.Seats.MissedVotesMax);
        Assert.Equal(OpenMarket.Bond, open.Market.EscrowOf(holder).Bond);
    }

    [Fact]
    public void Nobody_misses_a_vote_while_finality_stalls()
    {
        var open = OpenMarket.HandedOver();
        open.Market.HasFinality = false;
        open.Market.Run(128);
        Assert.All(open.State.Rotation.Missed, missed => Assert.Equal(0U, missed));
    }

    [Fact]
    public void Equivocation_burns_the_bond_less_the_reward_and_ends_pay_and_seats()
    {
        var open = OpenMarket.HandedOver();
        var guilty = open.Minor;
        var reporter = open.Report(open.SignerOf(guilty));
        var (escrow, coin) = (open.Market.EscrowOf(guilty), Assert.Single(open.Head.State.Coins));
        Assert.Equal((reporter.Owner, (UInt128)OpenMarket.Bond / 32), (coin.Owner, coin.Amount));
        Assert.Equal((UInt128.Zero, OpenMarket.Bond - coin.Amount), (escrow.Bond, escrow.FeesPaid));
        Assert.Null(open.Market.State.OfferOf(guilty.Key));
        Assert.Null(open.State.LiableKey(open.SignerOf(guilty).Address, 0));

        var pay = open.Of(guilty).Pay;
        open.Market.Apply(guilty, TestMarket.Offer(guilty));
        Assert.Equal(RequestResult.Slashed, open.Market.Send(guilty, open.Registration(guilty)));
        open.Market.RunUntil(() => open.Of(guilty).Seats == 0);
        Assert.Equal(pay, open.Of(guilty).Pay);
    }

    [Fact]
    public void A_founder_that_equivocates_loses_its_seats_to_the_others()
    {
        var open = new OpenMarket(holders: 0, founders: 3);
        var guilty = new TestParty(2);
        open.Market.RunUntil(() => open.State.IsOpen);
        open.Report(guilty);
        open.Market.RunUntil(() => open.State.Committee.Find(guilty.Address) is null);
        Assert.Equal([4, 4], open.Head.State.Voters.Select(voter => voter.Weight));
    }
}
