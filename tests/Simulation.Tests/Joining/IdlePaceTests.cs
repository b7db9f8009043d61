using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Simulation.Tests.Joining;

/// <summary>Servers make frames slowly unless something waits for them. A slot has two seconds here.</summary>
[Trait("speed", "slow")]
public sealed class IdlePaceTests
{
    [Fact]
    public void Writes_leave_the_chain_idle_whereas_a_payment_or_a_lost_server_wakes_it()
    {
        using var sim = new JoinWorld(adjust: settings => settings with { SlowsWhenIdle = true });
        var (second, third) = (sim.Join(), sim.Join());
        AwaitIdle(sim);
        var before = second.Status;

        for (var write = 0; write < 5; write++)
        {
            sim.Write();
            Assert.InRange(FramesIn(sim, seconds: 100), 4, 6);
        }
        Assert.Empty(second.Status.Health!.Issues);
        Assert.Equal(before.ProofsMissed, second.Status.ProofsMissed);
        Assert.True(second.Status.ProofsAccepted > before.ProofsAccepted);
        Assert.InRange(second.Status.MasterNumber - before.MasterNumber, 20UL, 30UL);
        Assert.All(second.View.Feed!.Peers, peer => Assert.True(peer.Score >= 0));

        sim.Ask<OrderState>(second.View.Actors.Wallet, new ClaimOrder());
        Assert.InRange(FramesIn(sim, seconds: 40), 17, 21);
        AwaitIdle(sim);

        sim.Destroy(third);
        Assert.InRange(FramesIn(sim, seconds: 40), 10, 21);
        third.Node.ReplaceDisk(null);
        third.Restart();
        sim.AssertRecovers();
        AwaitIdle(sim);
    }

    [Theory]
    [InlineData(ChainLevel.Resilience, 50)]
    [InlineData(ChainLevel.Longevity, 5)]
    public void The_pace_is_full_after_a_start_and_until_the_upgrade_is_finished(int level, int later)
    {
        using var sim = new JoinWorld(adjust: settings => settings with { SlowsWhenIdle = true, Level = level });

        Assert.InRange(FramesIn(sim, seconds: 100), 45, 51);
        sim.Run(100);
        Assert.InRange(FramesIn(sim, seconds: 100), later * 9 / 10, later + 1);
    }

    static void AwaitIdle(JoinWorld sim) => sim.Until(() => FramesIn(sim, seconds: 40) <= 2);

    static int FramesIn(JoinWorld sim, int seconds)
    {
        var first = sim.Standing.Head;
        sim.Run(seconds);
        return (int)(sim.Standing.Head - first);
    }
}
