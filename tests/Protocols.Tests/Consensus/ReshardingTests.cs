using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class ReshardingTests
{
    readonly TestChain _chain = new(shardBits: 1);
    FrameNode _head;

    public ReshardingTests() => _head = _chain.First;

    ShardPlan Plan => ShardPlan.Of(_chain.Genesis, _head.State)!;

    [Fact]
    public void Shards_take_their_last_entries_then_others_take_their_place_and_then_the_next_wish_counts()
    {
        Assert.Equal(RequestResult.Applied, Run(Update(0, 5)));
        Assert.Null(_head.State.Resharding);
        Assert.Equal(RequestResult.BadShardUpdate, Run(Update(0, 5, isLast: true)));

        Assert.Equal(RequestResult.Applied, Run(Wish(1, 2)));
        Assert.False(Plan.IsClosing);
        Assert.Equal(RequestResult.BadReshard, Run(Wish(1, 0)));
        Assert.Equal(RequestResult.BadShardUpdate, Run(Update(0, 6)));
        RunUntil(() => Plan.IsClosing);
        Assert.Equal(RequestResult.BadShardUpdate, Run(Update(0, 4, isLast: true)));
        Assert.Equal(RequestResult.Applied, Run(Update(0, 5, isLast: true)));
        Assert.Equal(RequestResult.BadShardUpdate, Run(Update(0, 7, isLast: true)));
        Assert.Equal(_chain.Genesis.Placement, Plan.Placement);

        Assert.Equal(RequestResult.Applied, Run(Update(1, 2, isLast: true)));
        Assert.Equal([12_000u, 12_001, 12_002, 12_003], Plan.Placement.Numbers);
        Assert.Equal((5UL, 2UL), (Plan.LastCutOf(0)![TestChain.Fill(3)], Plan.LastCutOf(1)![TestChain.Fill(3)]));
        Assert.Empty(_head.State.Shards);
        Assert.Equal(2UL * 64, _head.State.WorldStateBytes);
        Assert.False(Plan.IsDecided);
        RunUntil(() => Plan.IsDecided);
        Assert.Equal(RequestResult.BadShardUpdate, Run(Update(0, 9)));

        foreach (var shard in Plan.Placement.Numbers)
        {
            Assert.Equal(RequestResult.BadReshard, Run(Wish(2, 1)));
            Assert.False(Plan.HasSettled(1));
            Assert.Equal(RequestResult.Applied, Run(Update(shard, 1)));
        }
        Assert.True(Plan.HasSettled(1));
        Assert.Equal(RequestResult.Applied, Run(Wish(2, 1)));
    }

    [Theory]
    [InlineData(1u, 1)]
    [InlineData(1u, 3)]
    [InlineData(1u, 255)]
    [InlineData(0u, 2)]
    [InlineData(2u, 2)]
    public void A_wish_is_for_the_next_generation_and_one_bit(uint generation, byte bits)
    {
        Assert.Equal(RequestResult.BadReshard, Run(Wish(generation, bits)));
        Assert.Null(_head.State.Resharding);
    }

    [Fact]
    public void A_stranger_wishes_in_vain()
    {
        _chain.Newcomer(77);
        Assert.Equal(RequestResult.BadReshard, Run(Wish(1, 2, signer: 3)));
    }

    [Fact]
    public void A_number_says_which_addresses_a_shard_has_and_its_family_has_the_same()
    {
        var first = new ShardPlacement(TestChain.Fill(1), 3);
        foreach (var (from, to) in new[] { (first, first.Around(14_015)), (first, first.Around(12_000)) })
        {
            Assert.Equal((1u, 1), (to.Generation, Math.Abs(to.ShardBits - from.ShardBits)));
            Assert.All(Enumerable.Range(0, 256).Select(static i => TestChain.Fill((byte)i)), address
                => Assert.Contains(to.ShardOf(address),
                    from.Families(to).Single(family => family.Parents.Contains(from.ShardOf(address))).Heirs));
        }
    }

    Request Wish(uint generation, byte bits, int signer = 0)
        => Signed(RequestKind.Reshard, Canonical.ToArray(new Reshard(generation, bits)), signer);

    Request Update(uint shard, ulong sequence, bool isLast = false)
    {
        var entry = _chain.Entry(1) with
        {
            ShardId = ShardPlacement.ShardAddress(_chain.Genesis.App, shard),
            Segments = isLast ? ShardEntry.Last : 0,
        };
        AuthorCut[] cut = [new(TestChain.Fill(3), sequence)];
        var hash = ShardUpdate.SignedHash(entry, _head.Number, cut).ToArray();
        return Signed(RequestKind.ShardUpdate, Canonical.ToArray(ShardUpdate.Assemble(
            entry, _head.Number, cut, _chain.Addresses, _chain.Addresses.ToDictionary(
                static one => one, one => (ReadOnlyMemory<byte>)Ed25519.Sign(_chain.SeedOf(one), hash)))), 0);
    }

    Request Signed(RequestKind kind, byte[] body, int signer)
    {
        var address = _chain.Addresses[signer];
        var request = new Request(_chain.Genesis.Filter, (byte)kind, 0, body, default, 0, _head.Number + 9,
            _chain.KeyOf(address), new byte[64]);
        return request with { Signature = Ed25519.Sign(_chain.SeedOf(address), request.RequestHash().ToArray()) };
    }

    RequestResult Run(Request request)
    {
        Extend([request]);
        RunUntil(() => _head.Executed.Count > 0);
        return _head.Executed.Single().Result;
    }

    void RunUntil(Func<bool> isThere)
    {
        for (var frames = 0; !isThere(); frames++)
        {
            Assert.InRange(frames, 0, 40);
            Extend([]);
        }
    }

    // Each frame is made behind one that was stored and read.
    void Extend(Request[] requests)
    {
        Assert.True(Canonical.TryRead<FrameNode>(Canonical.ToArray(_head), out var read));
        _chain.Pulse();
        _head = _chain.Join(_head, _chain.Make(read, TestChain.Body(requests) with { Votes = _chain.Votes(_head) }));
    }
}
