using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Ledger;

public sealed class CoinIndexTests
{
    const int Owners = 6;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void It_agrees_with_a_scan_after_any_move_between_states(int seed)
    {
        var random = new Random(seed);
        List<MerkleMap<Coin>> states = [CoinRules.None];
        var index = CoinIndex.Empty;
        for (var step = 0; step < 200; step++)
        {
            var coins = states[random.Next(states.Count)];
            for (var left = random.Next(12); left > 0; left--)
            {
                // Few ids, so that branches make the same coin in different frames.
                var coin = CoinOf(random.Next(8), random.Next(1, 4), random.Next(Owners), (ulong)step);
                coins = random.Next(3) == 0 ? coins.Without(coin.Id) : coins.With(coin.Id, coin);
            }
            states.Add(coins);
            index = index.At(coins);
            Assert.Equal(Sum(coins), index.Circulating);
            foreach (var owner in Enumerable.Range(0, Owners).Select(static i => TestChain.Fill((byte)i)))
            {
                Coin[] byId = [.. coins.Where(coin => coin.Owner == owner)];
                Assert.Equal(byId, index.Of(owner).ById);
                Assert.Equal(byId.OrderByDescending(static coin => coin.Amount), index.Of(owner));
                Assert.Equal(Sum(byId), index.Of(owner).Units);
            }
        }
    }

    [Fact]
    public void A_change_leaves_the_other_owners_and_the_older_index_alone()
    {
        var (kept, spent) = (CoinOf(0, 5, owner: 1), CoinOf(1, 5, owner: 2));
        var coins = CoinRules.None.WithAll([kept, spent], static coin => coin.Id);
        var before = CoinIndex.Empty.At(coins);
        var after = before.At(coins.Without(spent.Id));
        Assert.Same(before.Of(kept.Owner), after.Of(kept.Owner));
        Assert.Empty(after.Of(spent.Owner));
        Assert.Equal([spent], before.Of(spent.Owner));
    }

    static Coin CoinOf(int seq, int amount, int owner, ulong frame = 0)
        => Coin.Of(default, (uint)seq, (ulong)amount, TestChain.Fill((byte)owner), frame);

    static UInt128 Sum(IEnumerable<Coin> coins)
        => coins.Aggregate(UInt128.Zero, static (sum, coin) => sum + coin.Amount);
}
