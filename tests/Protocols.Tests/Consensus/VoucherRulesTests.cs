using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Tests.Validators;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>In each frame, <see cref="TestMarket"/> also checks that debits equal credits plus fees.</summary>
public sealed class VoucherRulesTests
{
    const ulong Allowance = 100_000;
    const int Period = TestMarket.Period;

    readonly TestMarket _market = new(chargesFees: true, level: ChainLevel.Resilience);
    readonly TestParty _account, _holder;

    public VoucherRulesTests()
    {
        (_account, _holder) = (_market.Party(), _market.Holder());
        _market.Apply(_account, Allowing(Allowance));
    }

    Escrow Account => _market.EscrowOf(_account);

    Escrow Holder => _market.EscrowOf(_holder);

    ChainDeal Deal => _market.DealOf(_account, _holder);

    [Fact]
    public void No_allowance_is_released_before_its_level()
    {
        var request = new PricedRequest(new ReleaseAllowance(_account.Key, _holder.Key, 0, Allowance))
            .ToRequest(default, 0, 1, _account.Key);
        Assert.False(MarketRules.IsWellFormed(request, ChainLevel.Resilience));
        Assert.True(MarketRules.IsWellFormed(request, ChainLevel.Longevity));
    }

    [Fact]
    public void A_voucher_pays_only_what_it_adds_once_a_period_and_up_to_the_allowance()
    {
        var (account, holder) = (Account, Holder);
        Assert.Equal(RequestResult.FeeTooLow, _market.Send(_holder, Redeeming(1)));
        _market.Apply(_holder, Redeeming(10_000, 20_000));
        Assert.Equal(RequestResult.LimitReached, _market.Send(_holder, Redeeming(50_000)));
        _market.Run(Period);
        Assert.Equal(RequestResult.NoChange, _market.Send(_holder, Redeeming(10_000, 20_000)));
        Assert.Equal(RequestResult.NoChange, _market.Send(_holder, Redeeming(5_000)));
        _market.Apply(_holder, Redeeming(VoucherTotal.UnitsMax, 25_000));

        Assert.Equal(new EscrowVouchers { ReadsEarned = 75_000, WorkEarned = 25_000 }, Holder.Vouchers);
        Assert.Equal(account.Balance - Allowance, Account.Balance);
        Assert.True(Holder.FeesPaid > holder.FeesPaid);
        Assert.Equal(holder.Balance + holder.FeesPaid + Allowance, Holder.Balance + Holder.FeesPaid);
        Assert.True(Canonical.TryRead<MarketState>(Canonical.ToArray(_market.State), out var read));
        Assert.Equal((Deal, Account), (read.Deals.Single(), read.EscrowOf(_account.Key)));
    }

    [Fact]
    public void It_needs_the_level_the_market_the_accounts_signature_and_the_deals_holder()
    {
        var redeem = Redeeming(10_000);
        IRequestBody[] bodies = [redeem, Allowing(1), TestMarket.Offer(_holder) with { Compute = new(1, default, 0) }];
        Assert.All(bodies.Select(body => _market.Sign(_holder, body)),
            request => Assert.True(IsWellFormed(request) && !IsWellFormed(request, ChainLevel.Safety)));
        Assert.False(IsWellFormed(_market.Sign(_holder, redeem) with { Filter = TestChain.Fill(9) }));
        Assert.False(IsWellFormed(_market.Sign(_holder, new Redeem(redeem.Voucher with { Total = new(20_000, 0) }))));
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_holder, Redeeming(10_000, signer: _holder)));
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_account, redeem));

        static bool IsWellFormed(Request request, int level = ChainLevel.Resilience)
            => MarketRules.IsWellFormed(request, level)
                && !MarketRules.HasBadSignature(request, SignatureScheme.Ed25519);
    }

    [Fact]
    public void The_allowance_outlasts_its_deal_by_two_periods_and_its_vouchers_are_void_in_the_next()
    {
        var late = Redeeming(50_000);
        _market.Apply(_account, new EndDeal(_account.Key, _holder.Key, 0, Deal.OpenedAt));
        _market.Run(Period * 3 / 2);
        _market.Apply(_holder, Redeeming(10_000));
        _market.Run(Period / 2);
        Assert.Equal(UInt128.Zero, Account.Reserved);

        _market.Apply(_account, Allowing(Allowance));
        Assert.Equal(RequestResult.UnknownDeal, _market.Send(_holder, late));
    }

    [Fact]
    public void Neither_a_withdrawal_nor_rent_nor_a_fee_takes_the_allowance()
    {
        var other = _market.Holder();
        _market.Apply(_holder, _market.Commit(_account, _holder, 1));
        _market.Store(_account, (other, 4));
        Assert.Equal(RequestResult.EscrowTooLow, _market.Send(_account, Allowing(TestMarket.Wealth)));
        Assert.Equal(RequestResult.NoChange, _market.Send(_account, Allowing(1)));
        Assert.Equal(RequestResult.EscrowTooLow, _market.Send(_account, new WithdrawEscrow(Account.Available + 1, 0)));
        _market.Apply(_account, new WithdrawEscrow(Account.Available - 3_000_000, 0));
        while (_market.DealOf(_account, other).Arrears == 0)
        {
            _market.Prove(_account, _holder);
            _market.Prove(_account, other);
        }

        Assert.Equal(Allowance, Account.Balance);
        Assert.Equal(RequestResult.EscrowTooLow, _market.Send(_account, TestMarket.Limit(_account, other, 1)));
        _market.Apply(_holder, Redeeming(Allowance));
    }

    [Fact]
    public void The_vouchers_of_each_replaced_key_count_for_two_periods()
    {
        var owner = new OwnerKey([1]);
        var signature = Ed25519.Sign(_account.Seed, Appointment.Digest(_account.Key, owner.PublicKey).ToArray());
        TestParty[] keys = [new(201), new(202)];
        foreach (var (index, key) in keys.Index())
        {
            _market.Apply(key, new ReplaceKey(KeyCertificate.Issue(
                owner, _account.Key, [new(owner.PublicKey, signature)], (uint)index + 1, key.Key), 0));
        }

        _market.Apply(_holder, Redeeming(10_000));
        _market.Run(Period);
        _market.Apply(_holder, Redeeming(20_000, signer: keys[0]));
        _market.Run(Period);
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_holder, Redeeming(30_000)));
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_holder, Redeeming(30_000, signer: keys[0])));
        _market.Apply(_holder, Redeeming(30_000, signer: keys[1]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Redeeming_keeps_only_an_empty_deal_from_expiring(bool isEmpty)
    {
        if (!isEmpty)
            _market.Apply(_holder, _market.Commit(_account, _holder, 1));
        for (var period = 1UL; period <= 5; period++)
        {
            _market.Apply(_holder, Redeeming(period * 10_000));
            _market.Run(Period);
        }
        Assert.Equal(isEmpty ? DealEnd.None : DealEnd.Expired, Deal.End);
    }

    [Fact]
    public void A_new_deal_must_accept_the_read_price_and_an_existing_one_keeps_its_own()
    {
        var newcomer = _market.Party();
        var opening = TestMarket.Limit(newcomer, _holder, 1);
        _market.Apply(_holder, TestMarket.Offer(_holder) with { ReadPrice = 7 });
        Assert.Equal(RequestResult.WrongPrice, _market.Send(newcomer, opening));
        _market.Apply(newcomer, opening with { ReadPrice = 7 });
        _market.Apply(newcomer, TestMarket.Limit(newcomer, _holder, 2));
        _market.Apply(_account, TestMarket.Limit(_account, _holder, 2) with { ReadPrice = 7 });

        Assert.Equal((0UL, 7UL), (Deal.Vouchers.ReadPrice, _market.DealOf(newcomer, _holder).Vouchers.ReadPrice));
    }

    [Fact]
    public void A_self_dealt_job_changes_neither_emission_nor_power_and_loses_its_fees()
    {
        var (idle, busy) = (DealWithOneself(0), DealWithOneself(1_000_000));

        Assert.True(idle.Holder.EmissionEarned > 0 && busy.Holder.Vouchers.WorkEarned == 1_000_000);
        Assert.Equal(idle.Holder.EmissionEarned, busy.Holder.EmissionEarned);
        Assert.Equal(Canonical.ToArray(idle.State.Market.Totals), Canonical.ToArray(busy.State.Market.Totals));
        Assert.Equal(idle.State.Validators.Registry.Single().Stake, busy.State.Validators.Registry.Single().Stake);
        Assert.True(busy.Wealth < idle.Wealth);
    }

    static (ChainState State, Escrow Holder, UInt128 Wealth) DealWithOneself(ulong work)
    {
        var open = new OpenMarket(holders: 1, TestMarket.Wealth, chargesFees: true, level: ChainLevel.Resilience);
        var (market, account, holder) = (open.Market, open.Account!, open.Holders[0]);
        market.Send(account, TestMarket.Limit(account, holder, 1) with { Allowance = work });
        market.Send(holder, new Redeem(market.VoucherOf(account, holder, 0, work)));
        market.Run(TestMarket.Term);
        var earned = market.EscrowOf(holder);
        return (market.Head.State, earned, earned.Balance + market.EscrowOf(account).Balance);
    }

    SetDeal Allowing(ulong units) => TestMarket.Limit(_account, _holder, 1) with { Allowance = units };

    Redeem Redeeming(ulong reads, ulong work = 0, TestParty? signer = null)
        => new(_market.VoucherOf(_account, _holder, reads, work, signer));
}
