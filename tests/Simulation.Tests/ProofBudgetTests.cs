using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

/// <summary>Storage proofs of whole nodes.</summary>
public sealed class ProofBudgetTests : IDisposable
{
    static readonly TimeSpan Slot = TimeSpan.FromSeconds(1), AskMax = TimeSpan.FromSeconds(30);

    readonly World _world = World.Create(1);
    readonly List<FrameNode> _frames = [];
    readonly List<int> _proofBytes = [];

    public void Dispose() => _world.Dispose();

    [Theory]
    [Trait("speed", "slow")]
    [InlineData(3, 2, 24)]
    [InlineData(6, 1, 8)]
    [InlineData(24, 0, 1)]
    public void Each_pair_gets_its_turn_within_the_budget(int members, int shardBits, int objects)
    {
        Start(members, shardBits, objects);
        AssertOneCycle(members, 1 << shardBits);
    }

    [Fact]
    public void Turns_and_pay_continue_after_a_split_and_the_ledger_keeps_the_credits()
    {
        Start(3, 0, 8);
        var shards = ((HouseView)_world.Nodes[0].View!).Actors.Shards;
        _world.Await(() => shards.Ask<ShardChange>(new ChangeShards(true), AskMax), AskMax);
        _world.Run(40 * Slot);
        AssertOneCycle(3, 2);

        var paid = FramePaid.Of(_frames[^1], ConsensusProfile.Devnet);
        Assert.True(Canonical.TryRead<FramePaid>(Canonical.ToArray(paid), out var read));
        Assert.Equal(paid.Work.PaidStorage, read.Work.PaidStorage);
    }

    [Fact]
    public void No_turn_is_missed_on_a_machine_that_needs_more_than_a_slot_for_a_frame()
    {
        Start(1, 0, 1, slowdown: 6);
        _world.Run(60 * Slot);
        Assert.Contains(_frames, frame => frame.Accepted.Count == 1);
        Assert.All(_frames, frame => Assert.Empty(frame.Missed));
    }

    [Fact]
    public void Each_member_answers_its_unsalted_challenge_at_an_earlier_level()
    {
        Start(members: 3, shardBits: 0, objects: 1, level: ChainLevel.Stripes);
        AssertOneCycle(3, 1);
    }

    void Start(int members, int shardBits, int objects, int slowdown = 1, int level = ChainLevel.Highest)
    {
        HouseNetwork.Build(_world, members, HouseSettings.Devnet with
        {
            Level = level,
            ShardBits = shardBits,
            SquaringTime = HouseSettings.Devnet.SquaringTime * slowdown,
            Dials = members / 2,
        });
        _world.On<AppendFrame>((node, append) => _frames.AddRange(node.Index == 0 ? [append.Node] : []));
        _world.On<StorageProved>((_, proof)
            => _proofBytes.Add(Canonical.ToArray(proof.Body).Length + proof.Index.Length));
        _world.Run(8 * Slot);
        new HouseWorkloads(_world).AddFiles(new WorkloadSettings("files", PerSecond: 8, Bytes: 70_000, Count: objects));
        _world.Run(12 * Slot);
    }

    void AssertOneCycle(int members, int shards)
    {
        _frames.Clear();
        Assert.True(_world.RunUntil(
            () => _frames.Sum(frame => frame.Accepted.Count) >= members * shards, 3 * members * shards * Slot));
        Assert.All(_frames, frame => Assert.True(frame is { Accepted.Count: <= 1, Missed.Count: 0 }));
        Assert.Equal(members * shards,
            _frames.SelectMany(frame => frame.Accepted).DistinctBy(one => (one.Prover, one.ShardId)).Count());
        Assert.InRange(_proofBytes.Max(), 2_048, ProofSize.BytesPerSecond);
        var last = _frames[^1];
        Assert.Equal(members, last.Reward.Provers.Count(one => one.StorageBytes == last.State.WorldStateBytes));
    }
}
