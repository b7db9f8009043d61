using QuilActors.Protocols.Stripes;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class StewardSimulationTests
{
    [Fact]
    public void No_block_is_lost_with_two_stewards_crashes_wrong_clocks_and_splits() => Assert.All(
        Enumerable.Range(1, Tier.Count(fast: 10, all: 100, soak: 1_000)), seed => StewardChaos.Run((ulong)seed));

    [Fact]
    public void A_seed_always_gives_the_same_run() => Assert.Equal(
        StewardChaos.Run(1).Shards.Ops.Select(op => op.Hash), StewardChaos.Run(1).Shards.Ops.Select(op => op.Hash));

    [Theory]
    [Trait("speed", "slow")]
    [InlineData(SafetyRule.CatchUpBeforeDeciding)]
    [InlineData(SafetyRule.ReplicateBeforeActing)]
    [InlineData(SafetyRule.AwaitEachWrite)]
    [InlineData(SafetyRule.ConfirmKeptCopy)]
    [InlineData(SafetyRule.DropOnlyAtKnownRevision)]
    [InlineData(SafetyRule.RespectPins)]
    public void The_simulation_catches_a_missing_rule(SafetyRule rule) => Assert.Throws<DurabilityException>(() =>
    {
        for (var seed = 1UL; seed <= 300; seed++)
            StewardChaos.Run(seed, rule);
    });

    [Fact]
    public void The_next_steward_finishes_after_a_crash_at_any_step()
    {
        for (var step = 1; CrashesAt(step); step += Tier.Count(fast: 11, all: 1))
            Assert.InRange(step, 1, 2_000);
    }

    /// <summary>One steward has to stripe, repair, drain, rewrite and delete.</summary>
    /// <returns>False if it finished before that step.</returns>
    static bool CrashesAt(int step)
    {
        var world = new StewardWorld();
        world.Tuning = world.Tuning with { StripeAfter = TimeSpan.Zero, DeleteAfter = TimeSpan.Zero };
        world.AddHolders(4);
        world.Write(StorageAtoms.SetCode(new(2, 4)));
        world.Put(2);
        var steward = world.StartSteward();
        world.Settle(steward);
        world.Ledger.Destroyed.UnionWith(world.Holders[0].Disk.Pieces.Keys);
        world.Holders[0].Restart(new());
        world.AddHolders(1);
        world.Write([.. StorageAtoms.SetHolder(world.Holders[1].Record with { State = HolderState.Draining }),
            .. StorageAtoms.SetCode(new(2, 3)), world.NewBlock(100)]);
        (steward.CrashesAt, steward.IdleRounds) = (steward.Calls + step, 0);
        world.Loop.Run(60, () => steward.IsDead || steward.IdleRounds > 0);

        world.Settle(steward.IsDead ? world.StartSteward() : Unharmed(steward));
        world.AssertWhole();
        return steward.IsDead;
    }

    static ModelSteward Unharmed(ModelSteward steward)
    {
        steward.CrashesAt = long.MaxValue;
        return steward;
    }
}
