using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class MarketFormatTests
{
    readonly TestMarket _market = new();
    readonly TestParty _account, _holder;
    readonly ProveDeal _proof;

    public MarketFormatTests()
    {
        (_account, _holder) = (_market.Party(), _market.Holder());
        _market.Store(_account, (_holder, 150));
        _proof = _market.NextProof(_account, _holder);
    }

    [Fact]
    public void A_stored_frame_has_the_same_market_and_schedule()
    {
        Assert.True(Canonical.TryRead<FrameNode>(Canonical.ToArray(_market.Head), out var read));
        Assert.Equal(FrameReject.None, read.CheckRoots());
        Assert.Equal(_market.State.Schedule.ToArray(), read.State.Market.Schedule.ToArray());
        Assert.NotEqual(read.State.StateRoot, read.State.With(MarketState.None).StateRoot);
        _market.Head = read;
        _market.Apply(_holder, _proof);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(64)]
    [InlineData(65)]
    [InlineData(300)]
    public void A_path_locates_only_the_chunks_of_its_leaf(int pieces)
    {
        var (list, random) = (_market.List(pieces), new Random(pieces));
        var content = new DealContent(1, list.Root, list.Chunks, (ulong)list.Bytes);
        for (var chunk = 0L; chunk < list.Chunks; chunk++)
        {
            var (path, other) = (list.PathTo(chunk), random.NextInt64(list.Chunks));
            Assert.Equal(list.Locate(chunk), path.Locate(content, chunk).GetValueOrDefault());
            Assert.Equal(path.Leaf.Contains(list.Locate(other).Piece), path.Locate(content, other).HasValue);
            Assert.Null(path.Locate(content with { Chunks = list.Chunks + 1 }, chunk));
        }
    }

    [Fact]
    public void Mutated_requests_are_refused_or_canonical_and_no_mutated_proof_pays()
    {
        IMarketRequest[] bodies =
        [
            _proof, TestMarket.Limit(_account, _holder, 1), _market.Commit(_account, _holder, 1),
            TestMarket.Offer(_holder), new EndDeal(_account.Key, _holder.Key, 0, 1), new MarketVote(1),
            new FundEscrow(_market.GiveCoin(_holder, 5), _holder.Address), new WithdrawEscrow(1, 0),
        ];
        foreach (var body in bodies)
        {
            var original = _market.Sign(body is SetDeal ? _account : _holder, body);
            Assert.Equal(body.ToArray(), IMarketRequest.Of(original)!.ToArray());
            foreach (var bytes in Mutations(body.ToArray()))
            {
                var request = original with { Body = bytes };
                if (IMarketRequest.Of(request) is not { } read)
                    continue;
                Assert.Equal(bytes, read.ToArray());
                var result = MarketRules.Trial(_market.Head, _market.Chain.Rules.Profile).Execute(request);
                Assert.False(read is ProveDeal && result == RequestResult.Applied);
            }
        }
    }

    [Fact]
    public void A_mutated_state_or_summary_is_refused_or_has_another_root()
    {
        var summary = _market.State.Summary;
        foreach (var bytes in Mutations(Canonical.ToArray(_market.State)))
            Assert.False(Canonical.TryRead<MarketState>(bytes, out var state) && state.Summary.Root == summary.Root);
        foreach (var bytes in Mutations(Canonical.ToArray(summary)))
            Assert.False(Canonical.TryRead<MarketSummary>(bytes, out var read) && read.Root == summary.Root);
    }

    static IEnumerable<byte[]> Mutations(byte[] original)
    {
        var random = new Random(original.Length);
        for (var left = Tier.Count(fast: 200, all: 2_000, soak: 50_000); left > 0; left--)
        {
            byte[] bytes = [.. original];
            bytes[random.Next(bytes.Length)] ^= (byte)random.Next(1, 256);
            yield return left % 8 == 0 ? bytes[..random.Next(bytes.Length)] : bytes;
        }
    }
}
