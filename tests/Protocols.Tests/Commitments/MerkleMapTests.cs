using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Commitments;

public sealed class MerkleMapTests
{
    sealed record Named(Bytes32 Key, Bytes32 Hash);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Its_root_and_order_follow_from_the_pairs_whatever_came_and_went(int seed)
    {
        var random = new Random(seed);
        var (map, pairs) = (new MerkleMap<Named>(static named => named.Hash), new SortedDictionary<Bytes32, Named>());
        Assert.Equal(Bytes32.Zero, map.Root);
        for (var i = 0; i < 500; i++)
        {
            var (before, root) = (map, map.Root);
            // Few keys, some of them alike for many bits, so that each comes again.
            var key = new byte[32];
            key[random.Next(2) * 31] = (byte)random.Next(40);
            var named = new Named(new Bytes32(key), Any(random));
            if (random.Next(3) > 0)
            {
                map = map.With(named.Key, named);
                pairs[named.Key] = named;
            }
            else
            {
                map = map.Without(named.Key);
                pairs.Remove(named.Key);
            }
            Assert.Equal(MapRoot.Of(pairs.Select(static pair => (pair.Key, pair.Value.Hash))), map.Root);
            Assert.Equal(pairs.Values, map);
            Assert.Equal(pairs.Count, map.Count);
            Assert.Equal(pairs.GetValueOrDefault(named.Key), map.Find(named.Key));
            Assert.Equal(root, before.Root);
            Assert.Equal(map.Find(named.Key) is null, map.Prove(named.Key) is null);
        }
        Assert.All(pairs, pair =>
        {
            var proof = map.Prove(pair.Key)!;
            Assert.Equal(map.Root, proof.RootOf(pair.Key, pair.Value.Hash));
            Assert.NotEqual(map.Root, proof.RootOf(pair.Key, Any(random)));
            Assert.NotEqual(map.Root, proof.RootOf(Any(random), pair.Value.Hash));
            if (proof.Steps.Count > 1)
                Assert.Null(new MapProof([.. proof.Steps.Reverse()]).RootOf(pair.Key, pair.Value.Hash));
        });
    }

    [Fact]
    public void A_batch_gives_the_map_that_its_changes_give_one_by_one()
    {
        for (var seed = 0; seed < Tier.Count(fast: 20, all: 200, soak: 5_000); seed++)
        {
            var random = new Random(seed);
            var map = new MerkleMap<Named>(static named => named.Hash);
            for (var round = 0; round < 10; round++)
            {
                (Bytes32 Key, Named? Value)[] changes = [.. Enumerable.Range(0, random.Next(60))
                    .Select(_ => random.Next(2) == 0 ? Any(random) : Alike(random))
                    .Concat(map.Where(_ => random.Next(4) == 0).Select(static named => named.Key)).Distinct()
                    .Select(key => (key, random.Next(5) < 2 ? null : new Named(key, Any(random))))];
                var single = changes.Aggregate(map, static (before, change)
                    => change.Value is null ? before.Without(change.Key) : before.With(change.Key, change.Value));
                map = map.With(changes);
                Assert.Equal(single, map);
                Assert.Equal(single.Root, map.Root);
                Assert.Equal(MapRoot.Of(map.Select(static named => (named.Key, named.Hash))), map.Root);
            }
        }

        static Bytes32 Alike(Random random)
        {
            var key = new byte[32];
            key[random.Next(32)] = (byte)random.Next(4);
            return new Bytes32(key);
        }
    }

    static Bytes32 Any(Random random)
    {
        var bytes = new byte[32];
        random.NextBytes(bytes);
        return new Bytes32(bytes);
    }
}
