using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class StatePageTests
{
    readonly TestMarket _market = new();
    readonly FrameNode _busy;

    /// <summary>Coins, deals, escrows and offers are added and changed; a coin and a deal are removed.</summary>
    public StatePageTests()
    {
        var (account, staying, leaving) = (_market.Party(), _market.Holder(), _market.Holder());
        var coin = _market.GiveCoin(account, 5);
        _market.Store(account, (staying, 2), (leaving, 2));
        _busy = _market.Head;
        _market.Apply(account, new FundEscrow(coin, account.Address));
        _market.Apply(leaving, new EndDeal(account.Key, leaving.Key, 0, _market.DealOf(account, leaving).OpenedAt));
        _market.RunUntil(() => _market.State.Deals.Count == 1);
    }

    [Fact]
    public void A_full_copy_and_the_changes_since_give_each_later_state()
    {
        var (pages, older) = (new List<byte[]>(), (ChainState?)null);
        foreach (var node in _market.Chain.Made.Where(node => node.Number % 3 == _market.Head.Number % 3))
        {
            pages.AddRange(StatePage.Between(older, node.State, pageRecords: 2).Select(Canonical.ToArray));
            var restored = Restore(node, pages)!;
            Assert.Equal(Canonical.ToArray(node), Canonical.ToArray(restored));
            Assert.Equal(node.State.Market.Schedule.ToArray(), restored.State.Market.Schedule.ToArray());
            Assert.Equal(0, Assert.Single(StatePage.Between(restored.State, node.State, 2)).Records);
            older = node.State;
        }
    }

    [Fact]
    public void A_mutated_page_is_refused_or_fails_the_roots_or_changes_nothing()
    {
        var random = new Random(1);
        for (var left = Tier.Count(fast: 200, all: 2_000, soak: 50_000); left > 0; left--)
        {
            var pages = StatePage.Between(null, _busy.State, StatePage.RecordsMax).Select(Canonical.ToArray).ToList();
            var page = pages[random.Next(pages.Count)];
            page[random.Next(page.Length)] ^= (byte)random.Next(1, 256);
            if (Restore(_busy, pages) is { } restored)
                Assert.Equal(Canonical.ToArray(_busy), Canonical.ToArray(restored));
        }
    }

    [Fact]
    public void Small_states_and_those_of_lower_levels_are_stored_in_one_piece()
    {
        Assert.True(StatePage.IsNeededFor(_busy.State, 2));
        Assert.False(StatePage.IsNeededFor(_busy.State, StatePage.RecordsMax));
        Assert.False(StatePage.IsNeededFor(_busy.State.WithLevel(ChainLevel.Market - 1), 2));
    }

    static FrameNode? Restore(FrameNode node, List<byte[]> pages)
    {
        var records = new StateAssembler();
        foreach (var bytes in pages)
        {
            if (!Canonical.TryRead<StatePage>(bytes, out var page))
                return null;
            records.Add(page);
        }
        Assert.True(Canonical.TryRead<FrameNode>(Canonical.ToArray(StateAssembler.WithoutRecords(node)), out var rest));
        var restored = records.Complete(rest);
        return restored.CheckRoots() == FrameReject.None ? restored : null;
    }
}
