using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>A holder and an account that pays one unit for each byte that it reads.</summary>
public sealed class DealBillingTests
{
    const int MiB = 1 << 20;
    const ulong Allowance = 100 * MiB;

    readonly TestHolder _holder = new(level: ChainLevel.Resilience);
    readonly TestParty _account;

    public DealBillingTests()
    {
        _account = _holder.Chain.Party();
        _holder.Chain.Apply(_account,
            TestMarket.Limit(_account, _holder.Party, 8) with { ReadPrice = MarketTerms.TiB, Allowance = Allowance });
        _holder.Send(_account, new HolderRequest.Status(default));
        _holder.Run(1);
    }

    DealBilling Billing => _holder.CoreOf(_account).Billing;

    [Fact]
    public void Vouchers_and_charges_survive_compaction_and_a_restart_and_are_redeemed_once_a_period()
    {
        Pay(10, 5_000);
        _holder.RunUntil(() => _holder.Escrow.Vouchers.Earned == 5_010);
        Pay(20, 6_000);
        for (var task = 0; task < 2_000; task++)
            Billing.Charge(2);
        _holder.Run(1);
        Assert.InRange(_holder.Disks.Disks[_account.Key].Log.Count, 1, 10);
        _holder.Restart();
        _holder.Run(TestMarket.Period / 2);
        Assert.Equal((2_000, 1_010UL), (Billing.WorkBalance, Billing.UnredeemedUnits));

        _holder.Run(TestMarket.Period);
        var view = HolderViews.Of(_holder.Accounts, _holder.Market, null);
        Assert.Equal<UInt128>([20, 6_000, 0], [view.ReadUnits, view.WorkUnits, view.UnredeemedUnits]);
        Assert.Equal(view.FundedUnits + view.EarnedUnits - view.BondUnits, view.AvailableUnits);
    }

    [Fact]
    public void Only_a_stored_voucher_that_the_chain_would_pay_counts()
    {
        Pay(10, 10);
        var next = _holder.Chain.VoucherOf(_account, _holder.Party, 20, 20);
        Assert.Equal(HolderFault.Conflict, Pay(Allowance, 10));
        Assert.Equal(HolderFault.Conflict, Send(next with { OpenedAt = 1 }));
        Assert.Equal(HolderFault.Conflict, Send(_holder.Chain.VoucherOf(_account, _holder.Party, 20, 20, new(9))));
        Assert.Equal(HolderFault.Malformed, Send(next with { Total = new(30, 30) }));
        Assert.Equal(HolderFault.None, Pay(25, 0));
        _holder.Disks.Disks[_account.Key].IsBroken = true;
        Assert.Equal(HolderFault.DiskError, Send(next));
        Assert.Equal(new VoucherTotal(10, 10), Billing.Paid);
    }

    [Fact]
    public void The_voucher_of_a_replaced_key_is_kept_until_it_is_void()
    {
        Pay(10, 10);
        var chain = _holder.Chain;
        Billing.Observe(chain.Chain.Genesis.Filter, chain.DealOf(_account, _holder.Party), new TestParty(9).Key);
        Billing.Expire(0, TestMarket.Terms);
        Billing.Expire((2 * TestMarket.Period) - 1, TestMarket.Terms);
        Assert.NotNull(Billing.Voucher);
        Billing.Expire(2 * TestMarket.Period, TestMarket.Terms);
        Assert.Null(Billing.Voucher);
    }

    [Fact]
    public void Beyond_its_credit_an_account_is_slowed_down_but_served_and_audits_do_not_wait()
    {
        var root = _holder.Store(_account, 1)[0];
        Assert.Equal([.. new double[64], 1, 2, 3, 3], Delays(_account, 68));
        Assert.Equal(HolderFault.None, _holder.Get(_account, root));
        Assert.IsType<HolderStep.DiskWork>(Begin(_account, new HolderRequest.Audit(root, 0)));

        Pay(0, 10 * MiB);
        Assert.Equal([3], Delays(_account, 1));
        Pay(5 * MiB, 10 * MiB);
        Pay(5 * MiB, 10 * MiB);
        Assert.Equal([0, 0, 1], Delays(_account, 3));
        Assert.Equal([0, 0, 1], Delays(_account, 3, second: 3));
    }

    [Fact]
    public void A_deal_without_a_read_price_is_never_slowed_down()
        => Assert.Equal(0, Delays(_holder.Account(), 99)[^1]);

    /// <summary>The seconds for which reads of one MiB each must wait.</summary>
    double[] Delays(TestParty account, int count, int second = 0) => [.. Enumerable.Range(0, count).Select(_
        => (Begin(account, new HolderRequest.Get(default, 0, MiB), second) as HolderStep.Delayed)
            ?.Delay.TotalSeconds ?? 0)];

    HolderStep Begin(TestParty account, HolderRequest request, int second = 0) => _holder.Accounts.Begin(
        account.Key, _holder.Encode(account, request), new Instant(second * TimeSpan.TicksPerSecond), out _);

    HolderFault Pay(ulong reads, ulong work) => Send(_holder.Chain.VoucherOf(_account, _holder.Party, reads, work));

    HolderFault Send(Voucher voucher) => _holder.Send(_account, new HolderRequest.Pay(voucher));
}
