using QuilActors.Protocols.Consensus;
using QuilActors.Tests.Shared;
using Xunit.Abstractions;

namespace QuilActors.Simulation.Tests.Joining;

/// <summary>Joins with a real node's reorg depth and retention, in virtual time.</summary>
[Trait("speed", "slow")]
public sealed class JoinTimeTests(ITestOutputHelper output)
{
    [Fact]
    public void A_join_takes_little_longer_however_many_frames_are_retained()
    {
        var frames = Tier.Count(fast: 1_400, all: 1_400, soak: 20_000);

        var (young, old) = (TimeToJoinAt(500), TimeToJoinAt((ulong)frames));

        output.WriteLine($"{young.TotalSeconds:0} s with 500 frames, {old.TotalSeconds:0} s with {frames}");
        Assert.InRange(old / young, 0, 1.5);
    }

    static TimeSpan TimeToJoinAt(ulong frames)
    {
        using var sim = new JoinWorld(adjust: settings => settings with
        {
            Chain = ConsensusProfile.Devnet with { StorageSteps = 1, IndexSteps = 1 },
            ReelFrames = ConsensusLimits.ReelFrames,
            SnapshotFrames = ConsensusLimits.SnapshotFrames,
            Keep = new KeepRule(Bytes: 800 << 20),
        });
        while (sim.Standing.Head < frames)
            sim.Run(frames - sim.Standing.Head);
        var began = sim.World.Now;
        var server = sim.BeginJoin();
        sim.Until(() => sim.HasJoined(server));
        return sim.World.Now - began;
    }
}
