using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>A deal in which reading a GiB costs 1,024 units.</summary>
public sealed class AllowanceReleaseTests
{
    const ulong Allowance = 100_000, ForReads = 1_024;

    readonly TestMarket _market = new(chargesFees: true, level: ChainLevel.Longevity);
    readonly TestParty _account, _holder;

    public AllowanceReleaseTests()
    {
        (_account, _holder) = (_market.Party(), _market.Holder());
        Allow(Allowance);
    }

    ChainDeal Deal => _market.DealOf(_account, _holder);

    ReleaseAllowance Notice => new(_account.Key, _holder.Key, 0, Allowance);

    [Fact]
    public void The_holder_has_two_periods_to_redeem_and_then_only_the_price_of_a_read_stays_locked()
    {
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_holder, Notice));
        _market.Apply(_account, Notice);
        var end = Deal.Vouchers.ReleasedAt;
        Assert.InRange(end - _market.Head.Number, TestMarket.Period + 1UL, 2UL * TestMarket.Period);
        Assert.Equal(RequestResult.NoChange, _market.Send(_account, Notice));
        _market.Apply(_holder, new Redeem(_market.VoucherOf(_account, _holder, 0, 30_000)));

        _market.RunUntil(() => !Deal.IsReleasing);
        Assert.InRange(_market.Head.Number, end, ulong.MaxValue);
        Assert.Equal((DealEnd.None, 30_000 + ForReads), (Deal.End, Deal.Vouchers.Allowance));
        Assert.Equal(ForReads, _market.EscrowOf(_account).Vouchers.Locked);
    }

    [Fact]
    public void A_raise_withdraws_the_notice_and_a_delayed_copy_does_not_renew_it()
    {
        _market.Apply(_account, Notice);
        Allow(Allowance + 1);
        Assert.Equal(RequestResult.NoChange, _market.Send(_account, Notice));
        Assert.False(Deal.IsReleasing);
    }

    void Allow(ulong units) => _market.Apply(
        _account, TestMarket.Limit(_account, _holder, 1) with { Allowance = units, ReadPrice = ForReads << 10 });
}
