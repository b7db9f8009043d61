using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>A node that was away for longer than any reorg reaches back checks old delay proofs by sample.</summary>
public class AbsenceTests
{
    const int ReelFrames = 16;
    const double Away = 150;

    /// <summary>Three nodes, of which the last one was away and starts again.</summary>
    static ChainWorld Returned(Func<int, byte[]>? random = null, int members = 3, bool hasRealProofs = false)
    {
        var world = new ChainWorld(members)
        {
            ReelFrames = ReelFrames,
            SnapshotFrames = 8,
            HasRealProofs = hasRealProofs,
            RandomBytes = random ?? ChainWorld.Chance(5),
        };
        world.Start();
        world.Run(5);
        world.Nodes[^1].Kill();
        world.Run(Away);
        return world;
    }

    static bool IsInStep(ChainWorld world) => world.Nodes[2].IsRunning
        && world.Nodes[2].Status().HeadSelector == world.Nodes[0].Status().HeadSelector;

    [Fact]
    public void Most_delay_proofs_of_long_ago_are_spared()
    {
        using var world = Returned();
        var checks = world.Nodes[2].Checks;
        world.Start(2);
        Assert.True(world.Run(30, () => IsInStep(world)));
        Assert.InRange(world.Nodes[2].Checks - checks, ReelFrames, 5 * ReelFrames);
    }

    /// <summary>A ledger whose writes take their time must not lose the frame it goes on from.</summary>
    [Fact]
    public void A_node_that_is_killed_while_it_catches_up_goes_on_from_there()
    {
        using var world = Returned();
        var node = world.Nodes[2];
        node.Journal.Delay = batch => batch[0].Id.StartsWith("ledger", StringComparison.Ordinal)
            ? new TaskCompletionSource().Task : Task.CompletedTask;
        world.Start(2);
        world.Run(5);
        node.Kill();
        node.Journal.Delay = null;
        world.Start(2);
        Assert.True(world.Run(30, () => IsInStep(world)), node.Status().ToString());
    }

    /// <summary>It asks for some forty ranges, each of which could wait for the same peer.</summary>
    [Theory]
    [InlineData(0, 4.5)]
    [InlineData(1, 4.5)]
    [InlineData(2, 4.5)]
    [InlineData(0, 60)]
    [InlineData(1, 60)]
    [InlineData(2, 60)]
    [Trait("speed", "slow")]
    public void One_slow_or_silent_peer_does_not_hold_up_a_node_that_catches_up(int slow, double seconds)
    {
        using var world = Returned(members: 4);
        world.Start(3);
        Assert.True(world.Run(10, () => world.Nodes[3].Head > 20));
        world.Slow[slow] = TimeSpan.FromSeconds(seconds);
        Assert.True(world.Run(15, () => world.Nodes[3].Head + 3 >= world.Nodes[(slow + 1) % 3].Head),
            world.Nodes[3].Status().ToString());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Forged_pulses_do_not_join(int liar)
    {
        using var world = Returned();
        world.Nodes[liar].Lie = message => message is MastersReply reply
            ? new MastersReply([.. reply.Masters.Select(Forged)]) : message;
        world.Start(2);
        Assert.True(world.Run(100, () => IsInStep(world)));
    }

    static MasterFrame Forged(MasterFrame pulse)
    {
        var output = pulse.VdfOutput.ToArray();
        output[^1] ^= (byte)(pulse.Number % 50 == 49 ? 1 : 0);
        return pulse with { VdfOutput = output };
    }

    [Fact]
    public void A_forged_frame_of_long_ago_is_undone_when_the_true_ones_come()
    {
        // Chance spares every proof.
        using var world = Returned(count => [.. Enumerable.Repeat((byte)1, count)], hasRealProofs: true);
        foreach (var liar in world.Nodes.Take(1))
            liar.Lie = message => message is FramesReply reply
                ? new FramesReply([.. reply.Frames.Select(frame => Forged(world, frame))]) : message;
        world.Start(2);
        Assert.True(world.Run(100, () => IsInStep(world)));
    }

    /// <summary>Signed by its leader, who has not waited for the proof.</summary>
    static Frame Forged(ChainWorld world, Frame frame)
    {
        if (frame.Header.Number % 50 != 49)
            return frame;
        var leader = world.Nodes.Single(node => node.Identity.Address == frame.Header.Prover).Identity;
        var output = frame.Header.VdfOutput.ToArray();
        output[0] ^= 1;
        return frame with { Header = (frame.Header with { VdfOutput = output }).Signed(leader.Seed) };
    }
}
