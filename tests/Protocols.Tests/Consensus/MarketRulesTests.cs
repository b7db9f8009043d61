using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class MarketRulesTests
{
    [Fact]
    public void Market_requests_need_their_level()
    {
        var market = new TestMarket(isOpen: false, level: ChainLevel.Market - 1);
        var vote = market.Sign(new TestParty(1), new MarketVote(1));
        Assert.Equal(FrameReject.BadRequest, market.Chain.Rules.CheckRequest(vote, market.Head));
        var pool = new RequestPool();
        Assert.True(pool.Add(vote));
        Assert.Empty(pool.Cut(market.Head, FrameLimits.GossipBytesMax));
    }

    [Fact]
    public void The_market_opens_when_more_than_two_thirds_name_the_same_bond()
    {
        var market = new TestMarket(isOpen: false, members: 4);
        var stranger = market.Party();
        market.Apply(new TestParty(1), new MarketVote(5));
        market.Apply(new TestParty(2), new MarketVote(5));
        market.Apply(new TestParty(3), new MarketVote(6));
        Assert.Equal(RequestResult.NoChange, market.Send(new TestParty(2), new MarketVote(5)));
        Assert.Equal(RequestResult.NotAuthorized, market.Send(stranger, new MarketVote(5)));
        Assert.Equal(RequestResult.MarketClosed, market.Send(stranger, TestMarket.Offer(stranger)));
        market.Apply(new TestParty(3), new MarketVote(5));
        Assert.Equal(5UL, market.State.Totals.BondPerTiB);
    }

    [Fact]
    public void On_a_closed_market_members_open_free_deals_that_end_when_it_opens()
    {
        var market = new TestMarket(isOpen: false, chargesFees: true);
        var (member, account, holder) = (new TestParty(1), market.Party(0), market.Party(0));
        var set = TestMarket.Limit(account, holder, 4);
        Assert.Equal(RequestResult.WrongPrice, market.Send(member, set));
        Assert.Equal(RequestResult.NotAuthorized, market.Send(account, set with { Price = 0 }));
        market.Apply(member, set with { Price = 0 });
        market.Apply(holder, market.Commit(account, holder, 4));
        market.Prove(account, holder);
        var withdraw = new WithdrawEscrow(market.EscrowOf(holder).Available / 2, 0);
        market.Apply(holder, withdraw);
        Assert.Equal(RequestResult.NoChange, market.Send(holder, withdraw));
        Assert.InRange(Assert.Single(market.Head.State.Coins).Amount, UInt128.One, withdraw.Amount - 1);
        market.Apply(member, new MarketVote(TestMarket.Bond));
        market.Run(TestMarket.Period);
        Assert.Equal(0UL, market.State.Totals.PaidBytes);
    }

    [Fact]
    public void An_escrow_covers_a_term_of_all_its_deals()
    {
        var market = new TestMarket();
        var (account, first, second) = (market.Party(3_000_000), market.Holder(), market.Holder());
        market.Apply(account, TestMarket.Limit(account, first, 1));
        Assert.Equal(RequestResult.EscrowTooLow, market.Send(account, TestMarket.Limit(account, second, 1)));
        Assert.Equal(RequestResult.EscrowTooLow, market.Send(account, new WithdrawEscrow(1_000_000, 0)));
        var foreign = new FundEscrow(market.GiveCoin(first, 1_000), account.Address);
        Assert.Equal(RequestResult.NotOwner, market.Send(account, foreign));
    }

    [Fact]
    public void A_bond_limits_the_bytes_and_returns_a_term_after_the_last_deal()
    {
        var market = new TestMarket(chargesFees: true);
        var (account, holder) = (market.Party(), market.Holder(4 * TestMarket.PieceBytes));
        var offer = market.State.OfferOf(holder.Key)!;
        var removal = offer with { SizeBytes = 0, Bond = 0 };
        Assert.Equal(RequestResult.BondTooLow, market.Send(holder, offer with { SizeBytes = offer.SizeBytes + 1 }));
        Assert.Equal(RequestResult.EscrowTooLow, market.Send(holder, offer with { Bond = UInt128.MaxValue }));
        Assert.Equal(RequestResult.BondLocked, market.Send(holder, removal));
        market.Store(account, (holder, 4));
        Assert.Equal(RequestResult.BondTooLow, market.Send(holder, market.Commit(account, holder, 5)));
        market.Apply(holder, offer with { SizeBytes = 0 });
        market.RunUntil(() => market.State.Deals.Count == 0);
        Assert.Equal(RequestResult.BondLocked, market.Send(holder, removal));
        market.Run(TestMarket.Term);
        market.Apply(holder, removal);
        Assert.Empty(market.State.Offers);
        Assert.Equal((UInt128)TestMarket.Wealth, market.EscrowOf(holder).Available + market.EscrowOf(holder).FeesPaid);
    }

    [Fact]
    public void A_free_proof_is_pooled_only_if_valid_and_is_included_once()
    {
        var market = new TestMarket(chargesFees: true);
        var (account, holder, rules) = (market.Party(), market.Holder(), market.Chain.Rules);
        market.Store(account, (holder, 4));
        var proof = market.NextProof(account, holder);
        Assert.True(rules.IsPaidFor(market.Sign(holder, proof), market.Head));
        Assert.False(rules.IsPaidFor(market.Sign(account, proof), market.Head));
        Assert.False(rules.IsPaidFor(market.Sign(holder, proof with { Samples = [] }), market.Head));
        var pool = new RequestPool(chargesFees: true) { Profile = rules.Profile };
        Assert.True(pool.Add(market.Sign(holder, proof)));
        Assert.False(pool.Add(market.Sign(holder, proof)));
        var included = Assert.Single(pool.Cut(market.Head, FrameLimits.GossipBytesMax));
        market.Step([included]);
        Assert.True(pool.Add(included with { Expires = included.Expires + RequestPool.ReplaceFrames }));
        Assert.Empty(pool.Cut(market.Head, FrameLimits.GossipBytesMax));
        Assert.Empty(pool.All);
    }

    [Fact]
    public void A_frame_with_too_many_proofs_is_rejected()
    {
        var market = new TestMarket();
        var frame = market.Chain.Make(market.Head, TestChain.Body(Enumerable.Range(0, MarketTerms.ProofsPerFrameMax + 1)
            .Select(_ => market.Sign(new TestParty(9), new ProveDeal(default, default, [])))));
        Assert.Equal(FrameReject.TooLarge, market.Chain.Rules.TryJoin(market.Head, frame, market.Chain.Masters, out _));
    }
}
