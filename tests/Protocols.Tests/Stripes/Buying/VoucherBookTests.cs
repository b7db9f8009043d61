using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>An account that pays one unit for each KiB that it reads. The chain must accept each allowance.</summary>
public sealed class VoucherBookTests
{
    const ulong KiB = 1_024, ForReads = 1_000, Budget = (1_000 * TestMarket.PieceBytes) + ForReads;

    readonly TestMarket _market = new(level: ChainLevel.Resilience);
    readonly TestParty _account, _holder;
    VoucherBook _book;

    public VoucherBookTests()
    {
        (_account, _holder) = (_market.Party(), _market.Holder());
        _market.Apply(_account, TestMarket.Limit(_account, _holder, 1) with { ReadPrice = MarketTerms.TiB / KiB });
        _market.Apply(_holder, _market.Commit(_account, _holder, 1));
        _book = NewBook();
    }

    ChainDeal Deal => _market.DealOf(_account, _holder);

    MarketPosition Position => new(new MarketHead(_market.Head.Number, default, _market.State.Summary),
        _market.EscrowOf(_account), null, [.. _market.State.Deals], []);

    IReadOnlyList<string> Problems => PurchaseStatus.WithVouchers(
        PurchaseStatus.With(new(default, "", Budget, 600), Position, TestMarket.Terms, []),
        _book.Plan().View).Problems;

    [Fact]
    public void Small_reads_add_up_and_wait_for_the_allowance()
    {
        Assert.Equal(0UL, Read(1_500).Total.Reads);
        Assert.True(Reserve());
        Assert.Equal(1UL, Read(0).Total.Reads);
        Assert.Equal(2UL, Read(600).Total.Reads);
        Assert.False(Reserve());
        Assert.Empty(Problems);
    }

    [Fact]
    public void In_a_term_all_stewards_together_pay_only_what_the_rent_leaves_of_the_budget()
    {
        _market.Apply(_account, TestMarket.Limit(_account, _holder, 1) with { Allowance = 100 * ForReads });
        _book.Observe(Position);
        _book = NewBook(Read(600 * KiB));
        Assert.Equal(ForReads, Read(600 * KiB).Total.Reads);
        Assert.Contains("budget is used up", Assert.Single(Problems), StringComparison.Ordinal);

        _market.RunUntil(() => _market.Head.Number == TestMarket.Term);
        _book.Observe(Position);
        Assert.Equal(ForReads + 1, Read(KiB).Total.Reads);
        Assert.Empty(Problems);
    }

    [Fact]
    public void Without_free_money_nothing_is_reserved_and_the_operator_is_told()
    {
        _market.Apply(_account, new WithdrawEscrow(Position.Escrow.Available, 0));
        _book.Observe(Position);
        Read(KiB);
        Assert.Equal(PaymentState.NoMoney, Pay(5).State);
        Assert.False(Reserve());
        Assert.Contains(Problems, problem => problem.Contains("slow them down: send QUIL", StringComparison.Ordinal));
    }

    [Fact]
    public void Locked_money_does_not_postpone_the_warning_about_rent()
    {
        var allowance = (ulong)Position.Escrow.Available - 200_000;
        _market.Apply(_account, TestMarket.Limit(_account, _holder, 1) with { Allowance = allowance });
        _market.Run(TestMarket.Period);
        Assert.Contains(Problems, problem => problem.Contains("money for rent ends", StringComparison.Ordinal));
    }

    [Fact]
    public void One_allowance_covers_a_job_and_a_repeated_payment_adds_nothing()
    {
        Assert.Equal(PaymentState.Reserving, Pay(10, reserve: 9_990).State);
        Assert.True(Reserve());
        for (var total = 10UL; total <= 10_000; total += 10)
        {
            Assert.Equal((PaymentState.Paid, total), (Pay(total).State, Pay(total - 10).WorkUnits));
            Assert.False(Reserve());
        }
        Assert.Equal([_holder.Key], _book.Plan().Workers);
        Assert.Equal(10_000UL, _book.Raise(Deal, new PayForWork(_holder.Key, Deal.OpenedAt - 1, 10_001))!.Total.Work);
    }

    [Fact]
    public void Jobs_leave_the_budget_of_a_term_unlocked()
    {
        _market.Apply(_account, new WithdrawEscrow(Position.Escrow.Available - (10 * Budget), 0));
        _book.Observe(Position);
        _book.Load(5 * Budget, []);
        for (var round = 0; round < 5; round++)
        {
            Pay(Deal.Vouchers.Allowance + 1, reserve: 100 * Budget);
            Reserve();
        }
        Assert.InRange(Position.Escrow.Unlocked, 5 * Budget, 7 * Budget);
        Assert.Equal(PaymentState.NoMoney, Pay(Deal.Vouchers.Allowance + Budget).State);
        Assert.True(_book.Plan().JobsLackMoney);
        Assert.Contains(
            "less than --budget", new LockableEscrow(Position, TestMarket.Terms, 5 * Budget).WarningFor(Budget));
        Assert.Null(new LockableEscrow(Position, TestMarket.Terms, Budget).WarningFor(Budget));
    }

    [Fact]
    public void An_account_without_records_continues_from_what_was_redeemed()
    {
        Reserve();
        _market.Apply(_holder, new Redeem(_market.VoucherOf(_account, _holder, 30, 40)));
        _book = NewBook();
        Assert.Equal(new VoucherTotal(31, 40), Read(KiB).Total);
    }

    VoucherBook NewBook(params VoucherRecord[] records)
    {
        var book = new VoucherBook(_market.Chain.Genesis.Filter, TestMarket.Terms, Position);
        book.Observe(Position);
        book.Load(Budget, records);
        return book;
    }

    bool Reserve()
    {
        if (!_book.Plan().Allowances.TryGetValue(_holder.Key, out var allowance))
            return false;
        _market.Apply(_account, TestMarket.Limit(_account, _holder, 1) with { Allowance = allowance });
        _book.Observe(Position);
        return true;
    }

    VoucherRecord Read(ulong bytes)
    {
        _book.Count(new ReadReport(_holder.Key, bytes));
        return _book.Raise(Deal)!;
    }

    WorkPayment Pay(ulong total, ulong reserve = 0)
    {
        var work = new PayForWork(_holder.Key, Deal.OpenedAt, total, reserve);
        _book.Expect(work);
        return _book.Answer(work, _book.Raise(Deal, work)!.Total);
    }
}
