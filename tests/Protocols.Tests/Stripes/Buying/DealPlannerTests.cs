using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>The account's rules against those of the chain, which must accept every request.</summary>
public sealed class DealPlannerTests
{
    const int Piece = TestMarket.PieceBytes;
    const ulong RentPerPiece = 1_000 * Piece, Budget = 40 * RentPerPiece;

    readonly TestMarket _market = new();
    readonly TestParty _account;
    readonly TestParty[] _sellers;
    readonly DealPlanner _planner;
    readonly OfferPicker _picker;
    HolderUse[] _uses = [];
    ulong _budget = Budget;

    public DealPlannerTests()
    {
        (_account, _sellers) = (_market.Party(), [.. Enumerable.Range(0, 6).Select(_ => _market.Holder())]);
        _planner = new DealPlanner(_account.Key, 0, TestMarket.Terms, Piece);
        _picker = new OfferPicker(_account.Key, new OfferAddresses(Reach.Site, false), count => new byte[count]);
        Step();
        _uses = [.. _market.State.Deals.Select(
            deal => new HolderUse(HolderRecord.Rented(deal.Holder, []), HolderCondition.Healthy, 4 * Piece, 1 << 20))];
    }

    MarketPosition Position => new(new MarketHead(_market.Head.Number, default, _market.State.Summary),
        _market.EscrowOf(_account), null, [.. _market.State.Deals], []);

    [Fact]
    public void The_budget_is_shared_by_a_third_more_holders_than_needed_and_a_fifth_is_kept_for_repairs()
    {
        Assert.Empty(Step());
        Assert.Equal(Enumerable.Repeat(new HolderQuota(10 * Piece, 8 * Piece), 4), _planner.Quotas.Values);
    }

    [Fact]
    public void One_large_free_offer_does_not_shut_out_the_others_that_a_stripe_needs()
    {
        var free = TestMarket.Offer(_sellers[0], 1 << 30) with { Price = 0 };
        var demand = new StorageDemand(CatalogSummary.Empty with { Code = new(2, 3), Market = new("", Budget) }, []);
        var portfolio = new DealPlanner(_account.Key, 0, TestMarket.Terms, Piece)
            .Review(demand, Position with { Deals = [] }, _market.State.OfferOf);

        var picked = _picker.Pick(portfolio, [free, .. _sellers[1..].Select(seller => TestMarket.Offer(seller))]);

        Assert.Equal(4, picked.Count());
    }

    [Fact]
    public void A_limit_falls_only_after_the_stewards_quota_and_never_below_what_is_stored()
    {
        Step();
        _budget = Budget / 2;
        Assert.Empty(Step());
        _uses[0] = _uses[0] with { UsedBytes = 8 * Piece };
        Step();
        Step();
        Assert.Equal<ulong>([8, 4, 4, 4], _market.State.Deals.Select(deal => deal.LimitBytes / Piece));
        Assert.All(_planner.Quotas.Values, quota => Assert.Equal(Piece - (Piece / 5), quota.NewDataBytes));
    }

    [Theory]
    [InlineData(3 * RentPerPiece, Piece - (Piece / 5))]
    [InlineData((3 * RentPerPiece) - 1, 0)]
    public void Money_that_just_covers_the_smallest_deals_lets_new_data_use_them(ulong money, long level)
    {
        var slots = _market.State.Offers.Take(3).Select(offer => DealSlot.Of(offer));
        Assert.Equal(level, (long)new DealBudget(TestMarket.Terms, money, money, 0, [.. slots]).NewDataLevel(0));
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(3, 1)]
    [InlineData(0, 0)]
    public void The_operator_is_warned_while_the_rent_exceeds_the_budget_unless_leaving(uint pieces, int problems)
    {
        var position = Position with { Deals = [Position.Deals[0] with { Content = new(1, default, 1, 4 * Piece) }] };
        var view = PurchaseStatus.With(new(default, "", pieces * RentPerPiece, 600), position, TestMarket.Terms, []);
        Assert.Equal(problems, view.Problems.Count(text => text.Contains("exceeds", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_draining_holder_is_replaced_at_the_budget_and_paid_until_no_stripe_needs_it()
    {
        _uses[0] = _uses[0] with { IsLeaving = true };
        _uses[0] = _uses[0] with { Record = Assert.Single(_planner.Dismissals(Review())).Holder };
        Assert.Equal(10UL * Piece, Assert.IsType<SetDeal>(Assert.Single(Step())).LimitBytes);
        _uses[0] = _uses[0] with { IsDispensable = true };
        Assert.Empty(DealPlanner.Removals(Review()));
        Assert.IsType<EndDeal>(Assert.Single(Step()));
        Assert.Equal(_uses[0].Record.Key, Assert.Single(DealPlanner.Removals(Review())));
    }

    [Fact]
    public void A_wiped_catalog_ends_no_deal_that_may_hold_data()
    {
        var (use, seller) = (_uses[0], _sellers.First(one => one.Key == _uses[0].Record.Key));
        _market.Apply(seller, _market.Commit(_account, seller, 4));
        _uses = [];
        Assert.Empty(Step());
        var draining = use.Record with { State = HolderState.Draining };
        _uses = [new HolderUse(draining, HolderCondition.Lost, null, 0) { IsLeaving = true, IsDispensable = true }];
        Assert.IsType<SetDeal>(Assert.Single(Step()));
    }

    [Fact]
    public void Expired_deals_are_renewed_with_the_holders_that_have_the_pieces()
    {
        _market.RunUntil(() => _market.State.Deals.All(deal => deal.End == DealEnd.Expired));
        Assert.Empty(Step());
        _market.RunUntil(() => _market.State.Deals.Count == 0);
        Step();
        Assert.Equal(_uses.Select(use => use.Record.Key), _market.State.Deals.Select(deal => deal.Holder));
    }

    [Fact]
    public void Leaving_with_data_needs_own_holders_and_coins_still_pay_the_rent_meanwhile()
    {
        _budget = 0;
        var (portfolio, coin) = (Review(), Coin.Of(default, 0, Budget, _account.Address, 0));
        var catalog = portfolio.Demand.Catalog with { Holders = [.. _uses.Select(use => use.Record)] };
        Assert.Null(StorageChangeRules.CheckLeaving(catalog));
        Assert.Contains("--take-back", StorageChangeRules.CheckLeaving(catalog with { StripedBytes = 1 }));
        Assert.False(Funds(Position.Escrow));
        Assert.True(Funds(Position.Escrow with { RentPaid = Position.Escrow.Funded }));

        bool Funds(Escrow escrow) => _planner.Requests(
            portfolio with { Position = Position with { Escrow = escrow, Coins = [coin] } }, portfolio.ToBudget())
            .Any(request => request is FundEscrow);
    }

    [Theory]
    [InlineData(8, 60, 0)]
    [InlineData(2, 15, 1)]
    public void The_operator_is_warned_a_term_before_the_money_ends(uint pieces, int days, int problems)
    {
        var deal = Position.Deals[0] with { Content = new(1, default, 1, 4 * Piece), AccruedAt = Position.Head.Frame };
        var position = Position with
        {
            Escrow = new Escrow(default) { Funded = pieces * RentPerPiece },
            Deals = [deal],
        };
        var view = PurchaseStatus.With(new(default, "", Budget, 30 * 86_400), position, TestMarket.Terms, []);
        Assert.Equal(new Instant(TimeSpan.FromDays(days).Ticks), view.MoneyEnds);
        Assert.Equal(problems, view.Problems.Count);
    }

    [Fact]
    public void Limits_settle_and_raises_never_exceed_the_money_in_any_order_of_execution()
    {
        var random = new Random(1);
        for (var trial = 0; trial < 500; trial++)
        {
            var slots = Enumerable.Range(0, 6).Select(at => new DealSlot(TestChain.Fill((byte)at),
                Below(5) * MarketTerms.TiB, Below(99_999), Below(9_999), Below(99_999))).ToList();
            var budget = new DealBudget(TestMarket.Terms, Below(999_999), Below(999_999), 0, slots);
            for (var (wanted, steps) = (Below(99_999), 0); budget.Changes(wanted).ToList() is [_, ..] changes; steps++)
            {
                var (slot, limit) = changes[random.Next(changes.Count)];
                slots[slots.IndexOf(slot)] = slot with { Limit = limit };
                var rent = slots.Sum(one => (long)TestMarket.Terms.RentPerTerm(one.Limit, one.Price));
                Assert.True(steps < 6 && limit >= slot.Least && (limit < slot.Limit || rent <= (long)budget.Money));
            }
        }

        ulong Below(int end) => (ulong)random.Next(end);
    }

    Portfolio Review()
    {
        var catalog = CatalogSummary.Empty with { Code = new ErasureCode(2, 3), Market = new("", _budget) };
        return _planner.Review(new StorageDemand(catalog, _uses), Position, _market.State.OfferOf);
    }

    IReadOnlyList<IMarketRequest> Step()
    {
        var portfolio = Review();
        var requests = _planner.Requests(portfolio, _picker.Pick(portfolio, [.. _market.State.Offers])
            .Aggregate(portfolio.ToBudget(), (budget, pick) => budget.With(pick.Slot) ?? budget));
        foreach (var request in requests)
            _market.Apply(_account, request);
        return requests;
    }
}
