using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class ProofTurnsTests
{
    const int Members = 3, Shards = 4, Cycle = Members * Shards;
    const uint Chunks = 100;
    const ulong ShardBytes = 64 * Chunks, AllBytes = Shards * ShardBytes;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(6)]
    [InlineData(24)]
    public void A_frame_has_one_proof_and_each_pair_has_one_turn_per_cycle(int members)
    {
        var network = new Network(members);
        var first = network.Run(members * Shards).Select(TurnOf).ToArray();
        var second = network.Run(members * Shards);
        Assert.Distinct(first);
        Assert.Equal(first, second.Select(TurnOf));
        Assert.All(second, frame =>
        {
            Assert.Equal(members, frame.Reward.Provers.Count(one => one.StorageBytes == AllBytes && one.Units > 0));
            Assert.Equal(1, frame.Reward.Provers.Sum(one => one.Proofs));
        });
    }

    [Fact]
    public void Frames_without_a_new_pulse_pay_and_skip_nobody()
    {
        var network = new Network();
        var turns = network.Run(Cycle).Select(TurnOf).ToArray();
        var frames = Enumerable.Range(0, 2 * Cycle).Select(i => network.Next(pulses: i % 2 * 3)).ToArray();
        Assert.Equal(turns, frames.Where(frame => frame.Accepted.Count > 0).Select(TurnOf));
        Assert.All(frames, frame => Assert.Equal(AllBytes, network.PaidIn(frame)));
    }

    [Fact]
    public void A_new_shard_is_challenged_first_and_paid_only_once_it_is_proved()
    {
        var network = new Network(filled: Shards - 1);
        network.Run(Cycle + 1);
        var added = network.Chain.Genesis.ShardAddresses()[^1];
        network.Commit([added]);
        var frames = network.Run(Members);
        Assert.All(frames, frame => Assert.Equal(added, TurnOf(frame).Shard));
        Assert.Equal([1, 2, 3], frames.Select(frame => frame.Reward.Provers.Count(p => p.StorageBytes == AllBytes)));
    }

    [Fact]
    public void A_shard_that_keeps_appearing_and_disappearing_starves_no_other()
    {
        var network = new Network();
        var (changing, start) = (network.Chain.Shard, network.Chain.Made.Count);
        for (var round = 0u; round < 20; round++)
            network.Commit([changing], round % 2 * Chunks);
        var turns = network.Chain.Made.Skip(start).Select(TurnOf).ToArray();
        Assert.All(Enumerable.Range(0, turns.Length - Cycle), from => Assert.Equal(
            Cycle - Members, turns.Skip(from).Take(Cycle).Distinct().Count(turn => turn.Shard != changing)));
    }

    [Fact]
    public void A_dropped_shard_is_unpaid_within_a_cycle_and_until_it_is_proved_again()
    {
        var network = new Network();
        network.Run(Cycle);
        network.Dropped.Add(network.Chain.Shard);
        network.Run(Cycle - 1);
        Assert.All(network.Run(2 * Cycle), frame => Assert.Equal(AllBytes - ShardBytes, network.PaidIn(frame)));
        network.Dropped.Clear();
        Assert.Equal(AllBytes, network.PaidIn(network.Run(Cycle)[^1]));
    }

    [Fact]
    public void Two_misses_in_a_row_end_all_pay_of_that_member_and_delay_no_other()
    {
        var network = new Network();
        var turns = network.Run(Cycle).Select(TurnOf).ToArray();
        network.Dropped.UnionWith(network.Chain.Genesis.ShardAddresses());
        var frames = network.Run(Cycle);
        Assert.Equal(turns, frames.Select(TurnOf));
        Assert.All(frames[(2 * Members - 1)..], frame => Assert.Equal(0UL, network.PaidIn(frame)));
        Assert.Equal(Members - 1, frames[^1].Reward.Provers.Count(one => one.StorageBytes == AllBytes));
    }

    [Fact]
    public void Pausing_and_resuming_does_not_restore_lost_pay()
    {
        var network = new Network();
        network.Run(Cycle);
        network.Dropped.UnionWith(network.Chain.Genesis.ShardAddresses());
        network.Run(Cycle);
        network.Change(MemberRequestKind.Pause, MemberState.Paused);
        Assert.All(network.Run(Cycle), frame => Assert.Empty(frame.Missed));
        network.Change(MemberRequestKind.Resume, MemberState.Active);
        var frames = network.Run(Cycle);
        Assert.Distinct(frames.Select(TurnOf));
        Assert.All(frames, frame => Assert.Equal(0UL, network.PaidIn(frame)));
    }

    [Fact]
    public void Raising_the_level_neither_interrupts_pay_nor_restores_it()
    {
        var network = new Network(level: ChainLevel.Initial);
        var chain = network.Chain;
        network.Dropped.Add(chain.Shard);
        var votes = chain.Addresses.Order().Select(address => chain.Wish(
            MemberRequestKind.Level, chain.KeyOf(address), network.Head.Number, ChainLevel.Encode(ChainLevel.Stripes)));
        Assert.Equal(Cycle - 1, network.Next(FrameBody.Empty with { Members = [.. votes] }).Accepted.Count);
        for (var i = 0; i < 48; i++)
        {
            var frame = network.Next(FrameBody.Empty with { Votes = chain.Votes(network.Head) });
            Assert.Equal(AllBytes - ShardBytes, network.PaidIn(frame));
        }
        Assert.Distinct(network.Run(Cycle).Select(TurnOf));
    }

    [Fact]
    public void Only_the_due_pair_may_answer_and_only_within_the_budget()
    {
        var network = new Network();
        var (chain, head) = (network.Chain, network.Head);
        Assert.Single(chain.Addresses.SelectMany(prover => head.State.Shards.Keys.Select(
            shard => network.Summary(prover, shard))), work => chain.Rules.IsWorkValid([work], head));
        while (ProofTurns.DueAt(head)!.Value.Shard.Entry.ShardId != chain.Shard)
            head = network.Next();
        var (due, profile) = (ProofTurns.DueAt(head)!.Value.Prover.Address, chain.Genesis.Profile);
        Assert.Equal(WorkReject.None, WorkRules.Check(chain.Prove(head, due, steps: 2), head, profile));
        Assert.Equal(WorkReject.BadChunkCount, WorkRules.Check(chain.Prove(head, due), head, profile));
    }

    [Fact]
    public void The_budget_covers_chunks_and_index_and_does_not_apply_at_level_1()
    {
        var (state, devnet) = (new Network().Head.State, ConsensusProfile.Devnet with { IndexSteps = 32 });
        Assert.Equal(new ProofSize(2, 1), ProofSize.At(state, devnet));
        Assert.Equal(new ProofSize(23, 4), ProofSize.At(state, ConsensusProfile.Mainnet with { IndexSteps = 4 }));
        Assert.Equal(new ProofSize(64, 32), ProofSize.At(new TestChain().First.State, devnet));
    }

    [Fact]
    public void The_due_proof_gives_a_frame_the_full_weight_of_activity()
    {
        var network = new Network();
        var (without, proved) = (network.Chain.Extend(network.Head), network.Next());
        var weight = ((UInt128)proved.Header.Difficulty << 32) * 3 / 10;
        Assert.InRange(proved.CumulativeWork - without.CumulativeWork, weight, weight + 1);
    }

    [Fact]
    public void A_snapshot_continues_with_the_same_turns_and_pay()
    {
        var network = new Network();
        network.Dropped.Add(network.Chain.Shard);
        for (var i = 0; i < 2 * Cycle; i++)
        {
            Assert.True(Canonical.TryRead<FrameNode>(Canonical.ToArray(network.Head), out var restored));
            var next = network.Next();
            Assert.Equal(Canonical.ToArray(next), Canonical.ToArray(network.Chain.Join(restored, next.Frame)));
        }
    }

    [Fact]
    public void The_rules_of_other_releases_pay_for_all_proved_shards()
    {
        var network = new Network();
        var work = network.Run(Cycle)[^1].Work!;
        Assert.All(RewardProfile.Others, one => Assert.Equal(Members, one.Policy(160_000).Reward(work).Provers.Count));
        Assert.Equal(MintReward.UnitsOf(Shards, 0), new MintReward().Reward(work).Provers[0].Units);
    }

    static (Bytes32 Prover, Bytes32 Shard) TurnOf(FrameNode frame) => Assert.Single(frame.Accepted
        .Select(one => (one.Prover, one.ShardId)).Concat(frame.Missed.Select(one => (one.Prover, one.ShardId))));

    /// <summary>A chain whose members answer their challenges. Tests observe the first member.</summary>
    sealed class Network
    {
        readonly Bytes32 _observed;

        public Network(int members = Members, int filled = Shards, int level = ChainLevel.Stripes)
        {
            Chain = new TestChain(members, shardBits: 2, level: level);
            (Head, _observed) = (Chain.First, Chain.Addresses[0]);
            Commit([.. Chain.Genesis.ShardAddresses().Take(filled)]);
        }

        public TestChain Chain { get; }

        public FrameNode Head { get; private set; }

        /// <summary>Shards for which the observed member does not answer.</summary>
        public HashSet<Bytes32> Dropped { get; } = [];

        public ulong PaidIn(FrameNode frame)
            => frame.Reward.Provers.SingleOrDefault(one => one.Prover == _observed)?.StorageBytes ?? 0;

        public FrameNode[] Run(int frames) => [.. Enumerable.Range(0, frames).Select(_ => Next())];

        public FrameNode Next(FrameBody? body = null, int pulses = 1)
        {
            Chain.Pulse(pulses);
            WorkSummary[] work = [.. WorkRules.Challenges(Head, Chain.Genesis.Profile)
                .Where(due => due.Prover.Address != _observed || !Dropped.Contains(due.Shard.Entry.ShardId))
                .Select(due => Summary(due.Prover.Address, due.Shard.Entry.ShardId)).Order(WorkOrder.Instance)];
            return Head = Chain.Extend(Head, (body ?? FrameBody.Empty) with { Work = work });
        }

        public WorkSummary Summary(Bytes32 prover, Bytes32 shard)
            => new WorkProof(1, Chain.Genesis.Filter, Head.Number, Head.Selector, prover, [shard], default, default)
                .Signed(Chain.SeedOf(prover)).Summary();

        public void Commit(Bytes32[] shards, uint chunks = Chunks)
        {
            Next(TestChain.Body(shards.Select(shard => Chain.Request(
                Chain.Update(chunks, Head.Number, Head.Number + 1, int.MaxValue, shard), Head.Number + 9))));
            Assert.Equal(shards.Length, Run(2)[^1].Committed.Count);
        }

        public void Change(MemberRequestKind wish, MemberState expected)
        {
            var sent = Next(FrameBody.Empty with { Members = [Chain.Wish(wish, Chain.KeyOf(_observed), Head.Number)] });
            while (Head.State.Ring.Find(default, _observed)!.Member.State != expected)
                Assert.True(Next(FrameBody.Empty with { Votes = Chain.Votes(Head) }).Number < sent.Number + 64);
        }
    }
}
