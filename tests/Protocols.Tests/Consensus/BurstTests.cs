using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>The work that a burst of requests causes, by counts.</summary>
public sealed class BurstTests
{
    const int Count = 40;

    readonly TestMarket _market = new(isOpen: false, members: 3);
    readonly TestParty _payer = new(100);

    TestChain Chain => _market.Chain;

    ChainRules Rules => Chain.Rules;

    Request[] Transfers(int count) => [.. Enumerable.Range(1, count).Select(i => _market.Sign(
        _payer, new Transfer(_market.GiveCoin(_payer, (ulong)i), TestChain.Fill((byte)(i % 5)))))];

    static T Received<T>(T sent) where T : class, ICanonical<T>
        => Canonical.TryRead<T>(Canonical.ToArray(sent), out var read) ? read : throw new InvalidDataException();

    [Fact]
    public void A_request_is_verified_once_for_the_pool_and_all_rival_frames()
    {
        var requests = Transfers(Count);
        Assert.All(requests, one => Assert.Equal(FrameReject.None, Rules.CheckRequest(Received(one), _market.Head)));
        for (var position = 0; position < 3; position++)
            Chain.Join(_market.Head, Received(Chain.Make(_market.Head, TestChain.Body(requests), position)));
        Assert.Equal(Count, Rules.Verified.Checks);
    }

    [Fact]
    public void A_known_hash_with_another_signature_is_not_accepted()
    {
        var request = Transfers(1)[0];
        Assert.Equal(FrameReject.None, Rules.CheckRequest(request, _market.Head));
        var forged = request.Signed(new TestParty(101).Seed);
        Assert.Equal(request.RequestHash(), forged.RequestHash());
        Assert.Equal(FrameReject.BadRequest, Rules.CheckRequest(forged, _market.Head));
        Assert.Equal(FrameReject.BadRequest,
            Rules.TryJoin(_market.Head, Chain.Make(_market.Head, TestChain.Body([forged])), Chain.Masters, out _));
        Assert.Equal(FrameReject.None, Rules.CheckRequest(request, _market.Head));
    }

    [Fact]
    public void A_changed_copy_has_neither_the_hash_nor_the_verdict_of_its_original()
    {
        var request = Transfers(1)[0];
        Assert.Equal(FrameReject.None, Rules.CheckRequest(request, _market.Head));
        var changed = request with { Nonce = request.Nonce + 1 };
        Assert.Equal(Received(changed).RequestHash(), changed.RequestHash());
        Assert.Equal(FrameReject.BadRequest, Rules.CheckRequest(changed, _market.Head));
        Assert.Equal(request, changed with { Nonce = request.Nonce });
    }

    [Fact]
    public void The_cache_forgets_its_oldest_requests()
    {
        var (requests, verified) = (Transfers(5), new VerifiedRequests(SignatureScheme.Ed25519, max: 3));
        Assert.All(requests, one => Assert.True(verified.IsSigned(one)));
        Assert.Equal([false, false, true, true, true], requests.Select(verified.Has));
    }

    [Fact]
    public void Drafts_and_rival_frames_on_one_parent_share_an_execution()
    {
        var requests = Transfers(2 * Count);
        _market.Step(requests[..Count]);
        _market.Step(requests[Count..]);
        var (parent, early) = (_market.Head, Chain.Make(_market.Head));
        List<FrameNode> rivals = [];
        for (var position = 0; position < 3; position++)
        {
            Chain.Pulse();
            rivals.Add(Chain.Extend(parent, position: position));
        }
        rivals.Add(Chain.Join(parent, early));
        Assert.Equal([Count, 2 * Count, 2 * Count, 0], rivals.Select(static rival => rival.Executed.Count));
        Assert.Equal(2 * Count, Rules.Executions.Requests);

        // A node that has seen only one of them computes the same roots.
        Assert.All(rivals, rival => Assert.Equal(FrameReject.None, new ChainRules(
            Chain.Genesis, new ScoreUnitReward(1_000, 160_000)).TryJoin(parent, rival.Frame, Chain.Masters, out _)));
    }

    [Fact]
    public void An_execution_is_not_reused_with_other_pulses()
    {
        _market.Step(Transfers(Count));
        var other = Chain.Masters;
        for (var i = 0; i < 2; i++)
            other = other.With(new MasterFrame(other.Next, default, other.Difficulty, new byte[132]));
        Chain.Pulse(2);
        var frame = Chain.Make(_market.Head);
        var node = Chain.Join(_market.Head, frame);
        Assert.Equal(FrameReject.None, Rules.TryJoin(_market.Head, frame, other, out var reordered));
        Assert.NotEqual(node.Executed, reordered!.Executed);
    }

    [Fact]
    public void The_pool_skips_exactly_the_requests_that_await_execution()
    {
        var (requests, pool) = (Transfers(Count), new RequestPool());
        Assert.All(requests, one => Assert.True(pool.Add(one)));
        _market.Step(requests[..15]);
        _market.Step(requests[15..22]);
        Assert.Equal(TestChain.Body(requests[22..]).Requests, pool.Cut(_market.Head, FrameLimits.GossipBytesMax));
    }

    [Fact]
    public void A_reorg_does_not_pool_what_the_new_branch_includes()
    {
        var (requests, round) = (Transfers(3), new Round(Rules, Chain.Addresses[0], 0));
        var undone = Chain.Extend(_market.Head, TestChain.Body(requests));
        var applied = Chain.Extend(_market.Head, TestChain.Body(requests[1..]), position: 1);
        round.OnHead(new HeadChange(undone, applied, [undone], [applied]));
        Assert.Equal([requests[0]], round.Requests.All);
    }

    [Fact]
    public void A_leader_stops_at_the_limit_of_new_coins()
    {
        const int fitting = RequestPool.NewCoinsMax / Coin.AtOnceMax;
        var split = new Split(TestChain.Fill(1), [.. Enumerable.Repeat(UInt128.One, Coin.AtOnceMax)]);
        Request[] splits = [.. Enumerable.Range(0, fitting + 5).Select(_ => _market.Sign(_payer, split))];
        var (update, pool) = (Chain.Request(Chain.Update(4, 0, 1), expires: 50), new RequestPool());
        Assert.All(splits.Append(update), one => Assert.True(pool.Add(one)));
        var cut = pool.Cut(_market.Head, FrameLimits.GossipBytesMax);
        Assert.Equal(TestChain.Body([.. splits[..fitting], update]).Requests, cut);
        _market.Step(cut);
        Assert.Equal(TestChain.Body(splits[fitting..]).Requests, pool.Cut(_market.Head, FrameLimits.GossipBytesMax));
    }

    [Fact]
    public void The_outputs_of_a_payment_and_the_change_of_its_fee_count_as_new_coins()
    {
        var pay = new Pay([TestChain.Fill(1)], [.. Enumerable.Repeat(new PayOutput(_payer.Address, 1), 7)]);
        var request = _market.Sign(_payer, pay);
        Assert.Equal(7, CoinRules.NewCoinsOf(request));
        Assert.Equal(8, CoinRules.NewCoinsOf(request with { FeeCoin = TestChain.Fill(2), Fee = 1 }));
    }

    [Fact]
    public void A_frame_knows_its_size_without_encoding_its_requests()
    {
        var frame = Chain.Make(_market.Head, TestChain.Body(Transfers(3)));
        Assert.Equal(Canonical.ToArray(frame).Length, frame.SizeBytes);
    }

    /// <summary>The root is the one that version 0.6.0 computes, which changes the trie for each coin.</summary>
    [Fact]
    public void A_frame_that_makes_and_spends_coins_keeps_its_released_root()
    {
        var (transfers, coin) = (Transfers(Count), _market.GiveCoin(_payer, 20));
        var split = _market.Sign(_payer, new Split(coin, [.. Enumerable.Repeat(UInt128.One, 20)]));
        var parts = Enumerable.Range(0, 20).Select(i => _market.Sign(_payer, new Transfer(
            Coin.Of(split.RequestHash(), (uint)i, 1, _payer.Address, 0).Id, TestChain.Fill(9))));
        var results = _market.Send([.. transfers, split, .. parts]);

        // Some parts are spent in the frame that makes them, and the others are asked for too early.
        Assert.InRange(results.Count(static result => result == RequestResult.UnknownCoin), 1, 19);
        Assert.StartsWith(
            "9735b58607fa480f531b5187d62f116579f87c89", $"{_market.Head.Header.StateRoot}", StringComparison.Ordinal);
    }
}
