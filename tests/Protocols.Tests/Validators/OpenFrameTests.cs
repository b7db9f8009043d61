using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;
using Xunit.Abstractions;

namespace QuilActors.Protocols.Tests.Validators;

/// <summary>What the frames of an open chain may contain, and what a stranger's frames can cost.</summary>
public sealed class OpenFrameTests
{
    readonly ITestOutputHelper _output;
    readonly OpenMarket _open = new(holders: 0, founders: 3);
    readonly FrameValidator _judge;
    readonly TimeReel _reel;

    public OpenFrameTests(ITestOutputHelper output)
    {
        _output = output;
        _open.Market.RunUntil(() => Head.Number > 64 && SeedRules.After(Head, Chain.Genesis.Profile).Due is not null);
        _reel = new TimeReel(Chain.First);
        foreach (var node in Chain.Made)
            _reel.Insert(node);
        _judge = new FrameValidator(Chain.Rules, default, _reel, Chain.Masters);
    }

    TestChain Chain => _open.Market.Chain;

    FrameNode Head => _open.Head;

    Instant Now => Head.Header.Timestamp + TimeSpan.FromSeconds(10);

    [Fact]
    public void The_founders_shards_and_membership_have_left_the_rules()
    {
        var (entry, pool) = (Chain.Request(Chain.Update(4, Head.Number, 1), Head.Number + 1), new RequestPool());
        var level = Chain.Wish(
            MemberRequestKind.Level, Chain.Genesis.MemberKeys[0], Head.Number,
            ChainLevel.Encode(ChainLevel.Highest + 1));

        Assert.Equal(FrameReject.None, Chain.Rules.CheckRequest(entry, Chain.First));
        Assert.Equal(FrameReject.BadRequest, Chain.Rules.CheckRequest(entry, Head));
        Assert.True(pool.Add(entry));
        Assert.Empty(pool.Cut(Head, FrameLimits.GossipBytesMax));
        Assert.False(Chain.Rules.Members.IsValid(level, Head));
        Assert.Null(Chain.Rules.Mesh.ReportedBehind(Head));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_frame_needs_both_its_proofs_even_when_sync_would_spare_it(bool isStepValid)
    {
        var step = new SeedStep(SeedRules.After(Head, Chain.Genesis.Profile).Due!.Value, new byte[132]);
        var frame = Chain.Make(Head, TestChain.Body([_open.Market.Sign(new TestParty(50), step)]));

        _judge.On(frame, null, isSpared: true, Now);
        _judge.OnProof(Assert.Single(Take<CheckProof>()).HeaderHash, VdfVerdict.Valid, Now);
        _judge.OnProof(Assert.Single(Take<CheckSeedStep>()).HeaderHash, VdfVerdict.OfToken(isStepValid), Now);

        Assert.Equal(isStepValid, Assert.Single(Take<FrameValidated>()).Joined);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_that_floods_costs_a_few_verifications_and_then_reaches_nodes_only_by_sync(bool areValid)
    {
        var checks = Gossip(Enumerable.Range(0, 20).Select(_ => Chain.Make(Head)));
        Assert.Equal(FrameGate.InValidationMax, checks.Count);
        checks.ForEach(check => _judge.OnProof(check.HeaderHash, VdfVerdict.OfToken(areValid), Now));
        Assert.Equal(areValid, Take<EquivocationFound>().Count > 0);

        var next = Chain.Make(Head);
        Assert.Empty(Gossip([next]));
        _judge.On(next, null, isSpared: false, Now);
        Assert.Single(Take<CheckProof>());
    }

    [Fact]
    public void Frames_below_finality_far_in_the_future_or_orphaned_and_unsigned_are_not_kept()
    {
        var (frame, orphan) = (Chain.Make(Head), Chain.Make(Chain.Extend(Head)));

        Assert.Empty(Gossip([
            Chain.Make(_reel.OnBranch(Head.State.Final - 1)!),
            frame with { Header = Chain.Signed(frame.Header with { TimestampMs = long.MaxValue }) },
            orphan with { Header = orphan.Header with { Signature = new byte[64] } }]));

        Assert.Equal((0, 0), (_judge.Count, _judge.Orphans));
        Gossip([orphan]);
        Assert.Equal(1, _judge.Orphans);
    }

    [Fact]
    public void Any_timestamp_gives_a_wait_that_a_timer_accepts()
    {
        var header = Chain.Make(Head).Header with { TimestampMs = long.MaxValue / 3 };

        var until = Chain.Rules.CheckHeader(Head, header, Chain.Masters, Now).HoldUntil;

        Assert.InRange(until!.Value - Now, TimeSpan.Zero, TimeSpan.FromDays(1));
    }

    [Theory]
    [InlineData(1, ChainPhase.Following)]
    [InlineData(60, ChainPhase.Syncing)]
    void A_peer_that_claims_a_longer_chain_does_not_stop_a_leader_with_a_recent_head(int age, ChainPhase phase)
    {
        var round = new Round(Chain.Rules, default, 0) { Now = Head.Header.Timestamp + TimeSpan.FromSeconds(age) };
        round.OnPulse(Chain.Masters);
        round.OnReady(Head, null);

        round.OnSync(new SyncState(true, 1_000_000, "behind"));

        Assert.Equal(phase, round.Phase.Phase);
    }

    [Fact]
    public void A_forged_claim_that_was_pooled_before_its_checkpoint_does_not_spoil_the_next_frame()
    {
        var checkpoint = Chain.Run(Head, 8 - (int)(Head.Number % 8));
        var claim = _open.Market.Sign(new TestParty(50), new Claim(new FinalityCertificate(Chain.Genesis.Filter,
            new(checkpoint.Number, checkpoint.Selector), new(checkpoint.Number + 8, default), default, [])));
        var round = new Round(Chain.Rules, TestChain.Leader(checkpoint), 0) { Now = Now };
        round.OnPulse(Chain.Masters);
        round.OnReady(checkpoint, null);
        Assert.Equal(FrameReject.None, Chain.Rules.CheckRequest(claim, Head));
        Assert.True(round.Requests.Add(claim));

        round.OnWork(new WorkCut(checkpoint, []));

        Assert.True(round.TryTake(out var effect));
        Assert.Equal((Bytes32.Zero, 0), (Assert.IsType<ProveFrame>(effect).Header.RequestsRoot, round.Requests.Count));
    }

    [Fact]
    public void A_leader_needs_only_as_many_peers_as_a_quorum_does() => Assert.Equal([(2, 2), (3, 1), (3, 1)],
        Head.State.Voters.Select(one => (one.Weight, ExpectedMembers.PeersOf(one.Address, Chain.Genesis, Head)))
            .Order());

    /// <summary>The influence that remains. The leader wants its request to run before another one in its frame.
    /// </summary>
    [Theory]
    [Trait("speed", "slow")]
    [InlineData(16, false, 0.45, 0.55)]
    [InlineData(1, true, 0.45, 0.55)]
    [InlineData(2, true, 0.70, 0.80)]
    [InlineData(16, true, 0.99, 1.0)]
    public void Drafts_decide_the_order_within_a_frame_only_for_a_leader_ahead_of_the_master_clock(
        int drafts, bool isAhead, double min, double max)
    {
        const int trials = 1_000;
        var (pulses, delay) = (Chain.Masters, (int)Chain.Genesis.Profile.OrderDelayPulses);
        Chain.Pulse(delay);
        var guess = (isAhead ? Chain.Masters : pulses).Newest.Y;

        var share = Enumerable.Range(0, trials).Average(_ => Wins() ? 1 : 0);

        _output.WriteLine($"{drafts} drafts, ahead: {isAhead}, first in {share:P1}");
        Assert.InRange(share, min, max);

        bool Wins()
        {
            var (own, other) = (Payment(), Payment());
            var draft = Chain.Rules.Draft(Head, TestChain.Body([own, other]), TestChain.Leader(Head), pulses, Now);
            var chosen = Enumerable.Range(0, drafts).Select(salt => Chain.Sign(draft, (byte)salt)).FirstOrDefault(one
                => Execution.Ordered([own, other], Expected(one)).First().Request == own);
            var executed = Chain.Extend(Chain.Join(Head, chosen ?? Chain.Sign(draft, 0))).Executed;
            return executed[^2].Hash == own.RequestHash();
        }

        ReadOnlyMemory<byte> Expected(Frame frame) => FrameBeacon.Of(guess, frame.Header.Selector());

        Request Payment() => _open.Market.Sign(new TestParty(50), new Transfer(TestChain.Fill(9), default));
    }

    List<CheckProof> Gossip(IEnumerable<Frame> frames)
    {
        foreach (var frame in frames)
            _judge.On(new ValidateFrame(frame, null) { IsUnsolicited = true }, Now);
        return Take<CheckProof>();
    }

    List<T> Take<T>()
    {
        var decisions = new List<FrameDecision>();
        while (_judge.TryTake(out var decision))
            decisions.Add(decision);
        return [.. decisions.OfType<T>()];
    }
}
