using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Validators;

public sealed class SeedTests
{
    const ulong EpochFrames = 16;

    readonly OpenMarket _open = new(holders: 1, target: ulong.MaxValue, founders: 4);

    public SeedTests() => Market.RunUntil(() => !Seeds.ForLeaders.IsZero && _open.Head.Number % EpochFrames == 0);

    TestMarket Market => _open.Market;

    TestChain Chain => Market.Chain;

    EpochSeeds Seeds => _open.State.Seeds;

    ChainDeal Deal => Market.State.Deals.Single();

    [Fact]
    public void On_mainnet_a_machine_ten_times_faster_misses_the_deadline_and_a_usual_one_needs_less_than_an_epoch()
    {
        var (profile, terms) = (ConsensusProfile.Mainnet, ConsensusProfile.Mainnet.Seeds);
        var slots = (double)terms.Steps * terms.StepDifficulty / profile.MasterDifficulty;

        Assert.True(slots > 10 * terms.FinalitySlots);
        Assert.InRange((ulong)terms.Steps * terms.StepFrames, slots, profile.Validators.EpochFrames);
        Assert.True(VdfProfile.QuilActors2048.Accepts(terms.StepDifficulty));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(60, false)]
    public void A_checkpoint_gives_a_seed_only_if_it_is_final_in_time(int pauseSeconds, bool hasSeed)
    {
        var (head, epoch) = (_open.Head, (_open.Head.Number / EpochFrames) + 2);
        var draft = Chain.Rules.Draft(head, FrameBody.Empty, TestChain.Leader(head), Chain.Masters,
            head.Header.Timestamp + TimeSpan.FromSeconds(pauseSeconds));
        Market.Head = Chain.Join(head, Chain.Sign(draft, 0));

        Market.RunUntil(() => _open.Head.Number == epoch * EpochFrames);

        Assert.Equal(hasSeed, Seeds.Of(epoch) is not null);
        Assert.Equal(Seeds.Of(hasSeed ? epoch : epoch - 1), Seeds.ForLeaders);
    }

    [Fact]
    public void Without_seeds_frames_and_finality_go_on_and_deals_neither_change_nor_expire()
    {
        _open.HasSeeds = false;
        Market.Run(4 * (int)EpochFrames);
        var (deal, leaders, frame) = (Deal, Seeds.ForLeaders, _open.Head.Number);

        Market.Run(2 * TestMarket.Term);

        Assert.Equal((deal, leaders), (Deal, Seeds.ForLeaders));
        Assert.True(_open.Head.State.Final > frame + TestMarket.Term);
        _open.HasSeeds = true;
        Market.RunUntil(() => Deal.Challenge is { IsAnswered: true } paid && paid.Frame > frame);
    }

    [Fact]
    public void A_challenge_fixes_its_list_first_and_gets_its_seed_from_a_later_checkpoint()
    {
        Market.RunUntil(() => Deal.Challenge?.AwaitsSeed == false);
        Market.RunUntil(() => Deal.Challenge!.AwaitsSeed);
        var (first, holder) = (Deal.Challenge!, _open.Holders[0]);

        Assert.Equal(RequestResult.BadProof, Market.Send(holder, Market.Answer(Deal)));
        Market.Apply(holder, Market.Commit(_open.Account!, holder, 1));
        Market.RunUntil(() => !Deal.Challenge!.AwaitsSeed);

        var seed = Seeds.Of((first.Frame / EpochFrames) + 3)!.Value;
        Assert.Equal(first with { Seed = DealChallenge.SeedOf(seed, Deal.Key) }, Deal.Challenge);
    }

    [Fact]
    public void A_frame_includes_only_the_step_that_is_due_and_only_once()
    {
        var early = new SeedStep(EpochSeed.FirstInput(_open.Head.Selector), new byte[132]);
        Assert.Equal(FrameReject.BadRequest, Include(early));
        var step = AwaitStep();

        Assert.Equal(early.Input, step.Input);
        Assert.Equal(FrameReject.BadRequest, Include(step with { Output = new byte[131] }));
        Assert.Equal(FrameReject.TooLarge, Include(step, step));
        Assert.Equal(FrameReject.None, Include(step));
        Market.Run(1);
        Assert.Equal(FrameReject.BadRequest, Include(step));
        Assert.False(new RequestPool().Add(Market.Sign(new TestParty(1), step)));
    }

    [Fact]
    public void A_voter_gets_one_verification_per_step_and_all_other_keys_one_per_frame()
    {
        var (step, work) = (AwaitStep(), WorkOf(1));
        work.OnHead(_open.Head);

        Assert.Null(work.Admit(Market.Sign(new TestParty(2), step) with { Signature = new byte[64] }, out _));
        Assert.Null(work.Admit(Market.Sign(new TestParty(2), step with { Input = default }), out var refusal));
        Assert.Equal(Verdict.Ignore, refusal);
        Assert.Equal([50, 2, 3], Admitted(50, 51, 2, 2, 3));
        work.OnHead(Chain.Extend(_open.Head));
        Assert.Equal([51], Admitted(51, 52, 2));
        Assert.True(work.OnValid(step));
        Assert.Empty(Admitted(4));

        int[] Admitted(params int[] keys)
            => [.. keys.Where(key => work.Admit(Market.Sign(new TestParty((byte)key), step), out _) is not null)];
    }

    [Fact]
    public void Two_seats_prove_a_step_and_all_join_when_it_stays_missing()
    {
        var step = AwaitStep();
        List<SeedWork> nodes = [WorkOf(1), WorkOf(2), WorkOf(3), WorkOf(4), WorkOf(50)];

        Assert.InRange(Provers(_open.Head), 1, 2);
        Assert.Equal(4, Provers(Chain.Run(_open.Head, 6)));

        int Provers(FrameNode head)
        {
            nodes.ForEach(node => node.OnHead(head));
            return nodes.Count(node => node.ToProve == step.Input);
        }
    }

    [Fact]
    public void Drafts_change_neither_the_next_leaders_nor_the_weight_of_a_branch()
    {
        FrameNode[] drafts = [.. Enumerable.Range(0, 16).Select(_ => Chain.Extend(_open.Head))];

        Assert.Equal(16, drafts.DistinctBy(draft => draft.Selector).Count());
        Assert.All(drafts, draft => Assert.Equal(LeaderSchedule.Order(drafts[0]), LeaderSchedule.Order(draft)));
        Assert.Single(drafts.Select(draft => Chain.Extend(draft).CumulativeWork).Distinct());
    }

    [Fact]
    public void A_later_position_opens_later_and_weighs_less()
    {
        Bytes32[] order = [.. LeaderSchedule.Order(_open.Head)];
        int[] positions = [.. order.Distinct().Select(leader => Array.IndexOf(order, leader))];

        FrameNode[] frames = [.. positions.Select(position => Chain.Extend(_open.Head, position: position))];

        Assert.Equal(_open.State.Committee.Seats.Select(seat => seat.Address).Order(), order.Order());
        Assert.Equal(positions.Select(position => 1_000L * (1 + position)),
            frames.Select(frame => frame.Header.TimestampMs - _open.Head.Header.TimestampMs));
        Assert.All(frames.Zip(frames[1..]), pair => Assert.True(ForkChoice.IsBetter(pair.First, pair.Second)));
    }

    SeedWork WorkOf(byte key) => new(Chain.Rules, new TestParty(key).Key, new TestParty(key).Seed);

    SeedStep AwaitStep()
    {
        Market.RunUntil(() => SeedRules.After(_open.Head, Chain.Genesis.Profile).Due is not null);
        return new SeedStep(SeedRules.After(_open.Head, Chain.Genesis.Profile).Due!.Value, new byte[132]);
    }

    FrameReject Include(params SeedStep[] steps)
    {
        var body = TestChain.Body(steps.Select(step => Market.Sign(new TestParty(50), step)));
        return Chain.Rules.TryJoin(_open.Head, Chain.Make(_open.Head, body), Chain.Masters, out _);
    }
}
