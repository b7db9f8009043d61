using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Validators;

public sealed class RegistryRulesTests
{
    static readonly ConsensusVote Terms = new(1_000, 10);
    static readonly TestParty Founder = new(1);

    [Fact]
    public void Consensus_opens_after_a_quorum_for_the_same_terms_and_the_notice()
    {
        var market = new TestMarket(isOpen: false, members: 2, level: ChainLevel.Safety);
        var second = new TestParty(2);
        Assert.Equal(RequestResult.MarketClosed, market.Send(Founder, Terms));
        market.Apply(Founder, new MarketVote(TestMarket.Bond));
        market.Apply(second, new MarketVote(TestMarket.Bond));
        Assert.Equal(RequestResult.NotAuthorized, market.Send(market.Holder(), Terms));
        Assert.Equal(market.Head.State.BaseRoot, market.Head.State.LevelRoot);

        market.Apply(Founder, Terms);
        market.Apply(second, Terms with { TargetPower = 2_000 });
        Assert.Equal(RequestResult.NoChange, market.Send(Founder, Terms));
        Assert.Equal(RequestResult.ConsensusClosed, market.Send(market.Holder(), new LeaveValidators(0)));

        market.Apply(second, Terms);
        market.Run((int)TestMarket.Seats.NoticeFrames - 1);
        Assert.True(market.Head.State.Validators is { IsScheduled: true, IsOpen: false });
        market.RunUntil(() => market.Head.State.Validators.IsOpen);
        Assert.Equal([4, 4], market.Head.State.Voters.Select(voter => voter.Weight));
        Assert.Equal(RequestResult.NoChange, market.Send(Founder, Terms with { TargetPower = 1 }));
    }

    [Fact]
    public void Consensus_stays_closed_until_the_vote_is_final()
    {
        var market = new TestMarket(level: ChainLevel.Safety) { HasFinality = false };
        market.Apply(Founder, Terms);
        market.Run(64);
        Assert.False(market.Head.State.Validators.IsOpen);
    }

    [Fact]
    public void A_frame_below_the_level_cannot_include_the_vote()
    {
        var market = new TestMarket();
        Assert.Equal(FrameReject.BadRequest, market.Chain.Rules.CheckRequest(market.Sign(Founder, Terms), market.Head));
    }

    [Fact]
    public void A_validator_needs_an_offer_with_the_least_bond_and_pays_a_fee()
    {
        var open = new OpenMarket(holders: 0, chargesFees: true);
        var holder = open.Market.Party();
        Assert.Equal(RequestResult.NoOffer, open.Market.Send(holder, open.Registration(holder)));
        open.Market.Apply(holder, TestMarket.Offer(holder, OpenMarket.Bond - 1));
        Assert.Equal(RequestResult.BondBelowMinimum, open.Market.Send(holder, open.Registration(holder)));
        open.Market.Apply(holder, TestMarket.Offer(holder, OpenMarket.Bond));
        var fees = open.Market.EscrowOf(holder).FeesPaid;
        open.Market.Apply(holder, open.Registration(holder));
        Assert.True(open.Market.EscrowOf(holder).FeesPaid > fees);
    }

    [Fact]
    public void A_signing_key_is_registered_once_and_only_by_its_owner()
    {
        var open = new OpenMarket(holders: 2);
        var (holder, other) = (open.Holders[0], open.Holders[1]);
        var (first, replacement) = (open.SignerOf(holder), open.Registration(holder));
        Assert.Equal(FrameReject.BadRequest,
            open.Market.Chain.Rules.CheckRequest(open.Market.Sign(other, replacement), open.Head));
        open.Market.Apply(holder, replacement);
        Assert.All([first, holder, Founder, open.SignerOf(other)],
            used => Assert.Equal(RequestResult.KeyUsed, open.Market.Send(holder, open.Registration(holder, used))));
        Assert.Equal(RequestResult.UnknownValidator, open.Market.Send(first, new ConfirmSeats(default)));
    }

    [Fact]
    public void A_delayed_request_does_not_undo_a_later_one()
    {
        var open = new OpenMarket(holders: 1);
        var holder = open.Holders[0];
        var (registration, leave) = (open.Registration(holder), new LeaveValidators(1));
        open.Market.Apply(holder, leave);
        Assert.Equal(RequestResult.NoChange, open.Market.Send(holder, registration));
        Assert.False(open.Of(holder).IsCandidate);
        open.Market.Apply(holder, open.Registration(holder, open.SignerOf(holder)));
        Assert.Equal(RequestResult.NoChange, open.Market.Send(holder, leave));
        Assert.True(open.Of(holder).IsCandidate);
    }
}
