using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Sides that were cut off from each other for longer than a reel reaches back become one chain again.
/// </summary>
public class LongCutTests
{
    static ChainWorld World(int members)
    {
        var world = new ChainWorld(members, orderDelay: 2) { ReelFrames = 16, SnapshotFrames = 8 };
        world.Start();
        Assert.True(world.Run(60, () => world.Nodes[0].Head >= 30));
        return world;
    }

    static bool IsOne(ChainWorld world)
        => world.Running.Select(node => node.Status().HeadSelector).Distinct().Count() == 1;

    /// <summary>All are on one branch and know the same of it, and frames become final.</summary>
    static void AssertOne(ChainWorld world, double seconds = 60)
    {
        Assert.True(world.Run(seconds, () => IsOne(world)), Texts(world));
        var head = world.Nodes[0].Head;
        Assert.True(world.Run(60, () => world.Running.All(node => node.Status().Finality!.Final.Number > head)),
            Texts(world));
        Assert.True(world.Run(10, () => IsOne(world)), Texts(world));
        ChainNetworkTests.AssertLedgersAgree(world);
        Assert.All(world.Nodes, node => Assert.Empty(node.Facts.OfType<ChainStopped>()));
        Assert.All(world.Published, made => Assert.Single(made.Value));
    }

    static string Texts(ChainWorld world) => string.Join('\n', world.Running.Select(node => node.Status()).Select(
        status => $"{status.Phase} {status.Reason} {status.Head?.Number} {status.HeadSelector.ToShortString()} "
            + $"{status.Finality}"));

    [Theory]
    [InlineData(40)]
    [InlineData(300)]
    public void Two_and_two_become_one(double seconds)
    {
        using var world = World(4);
        world.Partition([0, 1], [2, 3]);
        world.Run(seconds);
        Assert.False(IsOne(world));
        world.Heal();
        AssertOne(world);
    }

    [Fact]
    public void Three_sides_become_one()
    {
        using var world = World(6);
        world.Partition([0, 1], [2, 3], [4, 5]);
        world.Run(100);
        world.Heal();
        AssertOne(world);
    }

    [Fact]
    public void A_cut_may_follow_on_a_cut()
    {
        using var world = World(4);
        int[][][] cuts = [[[0, 1], [2, 3]], [[0, 2], [1, 3]], [[0, 3], [1, 2]]];
        foreach (var sides in cuts)
        {
            world.Partition(sides);
            world.Run(60);
            world.Heal();
            Assert.True(world.Run(60, () => IsOne(world)), Texts(world));
        }
        AssertOne(world);
    }

    /// <summary>What is final decides, not what weighs more.</summary>
    [Fact]
    public void The_smaller_side_goes_over_to_what_the_larger_one_made_final()
    {
        using var world = World(7);
        world.Partition([0, 1, 2, 3, 4], [5, 6]);
        world.Run(100);
        var final = world.Nodes[0].Status().Finality!.Final;
        Assert.InRange(final.Number, 60UL, 200UL);
        world.Heal();
        AssertOne(world);
        Assert.DoesNotContain(world.Nodes.Take(5).SelectMany(node => node.Changes),
            change => change.Undone.Contains(final.Selector));
    }

    [Fact]
    public void A_smaller_side_that_made_more_goes_over_all_the_same()
    {
        using var world = World(7);
        world.Partition([0, 1, 2, 3, 4], [5, 6]);
        world.Run(60);
        var final = world.Nodes[0].Status().Finality!.Final;
        foreach (var node in world.Nodes.Take(5))
            node.Kill();
        world.Run(200);
        world.Start(0, 1, 2, 3, 4);
        world.Heal();
        AssertOne(world);
        Assert.DoesNotContain(world.Nodes.Take(5).SelectMany(node => node.Changes),
            change => change.Undone.Contains(final.Selector));
    }

    [Fact]
    public void One_that_made_frames_alone_comes_back()
    {
        using var world = World(4);
        foreach (var other in new[] { 0, 1, 2 })
            world.Deaf.UnionWith([(3, other), (other, 3)]);
        world.Run(100);
        Assert.InRange(world.Nodes[3].Status().FramesMade, 50UL, 200UL);
        world.Deaf.Clear();
        AssertOne(world);
    }

    [Fact]
    public void Nodes_that_started_again_meanwhile_become_one_all_the_same()
    {
        using var world = World(4);
        world.Partition([0, 1], [2, 3]);
        world.Run(100);
        foreach (var node in world.Nodes)
        {
            node.Kill();
            world.Run(0.3);
        }
        world.Start();
        world.Run(50);
        Assert.False(IsOne(world));
        world.Heal();
        AssertOne(world);
    }

    /// <summary>It is killed with each of these events once, and some more times soon after.</summary>
    [Fact]
    public void Killed_at_any_moment_while_it_leaves_its_branch_a_node_comes_in_step_all_the_same()
    {
        using var world = World(7);
        world.Partition([0, 1, 2, 3, 4], [5, 6]);
        world.Run(100);
        world.Heal();
        var node = world.Nodes[6];
        foreach (var begun in new[] { "chain.begun/2", "ledger.begun/2", "scores.begun/1" })
        {
            Assert.True(world.Run(60, () => node.Journal.Stored.ContainsKey($"qa.{begun}")), begun);
            node.Kill();
            for (var moment = 0; moment < 5; moment++)
            {
                world.Start(6);
                world.Run(0.01 * moment);
                node.Kill();
            }
            world.Start(6);
        }
        AssertOne(world);
        Assert.Empty(node.Recovered.Different);
    }

    [Fact]
    [Trait("speed", "slow")]
    public void What_was_earned_and_asked_for_on_the_left_branch_is_told_and_comes_again()
    {
        using var world = World(7);
        world.Partition([0, 1, 2, 3, 4], [5, 6]);
        world.Run(60);
        var left = world.Nodes[5];
        var request = world.ShardRequest(20, 1, 1, left.Head + 200);
        left.Consensus.Tell(new SubmitRequest(request), ActorRefs.NoSender);
        Assert.True(world.Run(60, () => left.Facts.OfType<RequestExecuted>().Any()));
        var own = left.Changes[^1].Head;
        world.Run(5);
        world.Heal();
        AssertOne(world);
        Assert.All(world.Nodes.Take(5), node => Assert.Contains(node.Facts.OfType<RequestExecuted>(),
            executed => executed.RequestHash == request.RequestHash()
                && executed.Result == nameof(RequestResult.Applied)));
        var history = left.Earnings(history: 1_000).History;
        var entry = Assert.Single(history, entry => entry.Selector == own.Selector());
        Assert.Equal("reverted", entry.State);
        Assert.Contains($"frame {own.Number} left the chain, reorganised to", entry.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(history, entry => entry.Frame is > 0 and < 24 && entry.State != "confirmed");
    }

    /// <summary>Without delay proofs anybody makes a branch of any weight.</summary>
    [Fact]
    public void A_peer_that_tells_of_a_better_branch_leads_nobody_away()
    {
        using var world = World(4);
        world.Partition([0, 1], [2, 3]);
        world.Run(60);
        foreach (var liar in world.Nodes.Skip(2))
            liar.Lie = message => message is FramesReply reply ? new FramesReply([.. reply.Frames.Select(Unproved)])
                : message;
        var changes = world.Nodes.Take(2).Select(node => node.Facts.OfType<ChainRecovered>().Count()).ToArray();
        world.Heal();
        world.Run(100);
        Assert.Equal(changes, world.Nodes.Take(2).Select(node => node.Facts.OfType<ChainRecovered>().Count()));

        Frame Unproved(Frame frame)
        {
            if (frame.Header.Number <= 40)
                return frame;
            var leader = world.Nodes.Single(node => node.Identity.Address == frame.Header.Prover).Identity;
            var output = frame.Header.VdfOutput.ToArray();
            output[^1] ^= 1;
            return frame with { Header = (frame.Header with { VdfOutput = output }).Signed(leader.Seed) };
        }
    }
}
