using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class NoDealsTests
{
    [Theory]
    [InlineData(NoDeals.Undrawn, 2, 1 << 20, 1, false)]
    [InlineData(NoDeals.Price, 3, 1 << 20, 1, false)]
    [InlineData(NoDeals.Small, 1, 1, 1, false)]
    [InlineData(NoDeals.Silent, 1, 1 << 20, 0, true)]
    [InlineData(NoDeals.NoAccounts, 1, 1 << 20, 0, false)]
    public void An_offer_is_compared_with_the_others_as_an_account_would(
        string reason, uint timesMedian, uint bytes, uint paidBytes, bool isSilent)
    {
        var holder = new TestHolder();
        var own = TestMarket.Offer(holder.Party, bytes) with { Price = timesMedian * TestMarket.Price };
        StorageOffer[] offers = [own, TestMarket.Offer(new TestParty(7)), TestMarket.Offer(new TestParty(8))];
        var head = holder.Market.Position!.Head;
        head = head with { Summary = head.Summary with { Totals = head.Totals with { PaidBytes = paidBytes } } };
        var survey = new OfferSurvey(new OfferList(head, offers), TestMarket.Terms, isSilent);
        Assert.Equal(reason, NoDeals.Explain(ViewOf(holder), survey)?.Reason);
    }

    [Fact]
    public void A_holder_without_a_bond_is_told_so_and_one_with_a_deal_nothing()
    {
        Assert.Equal(OfferStates.Unfunded, NoDeals.Explain(ViewOf(new TestHolder(units: 0)), null)?.Reason);
        var holder = new TestHolder();
        Assert.True(NoDeals.NeedsSurvey(ViewOf(holder)));
        holder.Account();
        Assert.Equal((false, null), (NoDeals.NeedsSurvey(ViewOf(holder)), NoDeals.Explain(ViewOf(holder), null)));
    }

    [Fact]
    public void Port_mapping_is_suggested_only_to_a_holder_without_it_that_cannot_be_reached()
    {
        var holder = new TestHolder();
        var silent = new OfferSurvey(
            new(holder.Market.Position!.Head, [TestMarket.Offer(holder.Party)]), TestMarket.Terms, IsSilent: true);
        var offered = ViewOf(holder);
        var unreachable = offered with { Market = offered.Market! with { State = OfferStates.Unreachable } };
        var mapped = offered with { PortMapping = new("", false) { Address = "/ip4/192.0.2.1/tcp/8670" } };
        HolderProcessView[] views = [offered, unreachable, unreachable with { PortMapping = new("", true) }, mapped];
        Assert.Equal([true, true, false, false], views.Select(
            view => NoDeals.Explain(view, silent)!.Text.Contains("--map-port", StringComparison.Ordinal)));
        Assert.NotEqual(NoDeals.Silent, NoDeals.Explain(mapped, silent)!.Reason);
    }

    static HolderProcessView ViewOf(TestHolder holder) => HolderViews.Of("h1", holder.Accounts, null, null) with
    {
        Market = HolderViews.Of(holder.Accounts, holder.Market, null),
    };
}
