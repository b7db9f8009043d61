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

    static HolderProcessView ViewOf(TestHolder holder) => HolderViews.Of("h1", holder.Accounts, null, null) with
    {
        Market = HolderViews.Of(holder.Accounts, holder.Market, null),
    };
}
