using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Chains with work to prove come together again, whatever parted them: the bodies behind their frames are in
/// no journal.</summary>
public class HealingTests
{
    /// <summary>A network whose every frame names work.</summary>
    static ChainWorld Working(int members)
    {
        var world = new ChainWorld(members, orderDelay: 2);
        world.Start();
        Assert.True(world.Run(30, () => world.Nodes[0].Head >= 2));
        world.Nodes[0].Consensus.Tell(
            new SubmitRequest(world.ShardRequest(200, 1, 1, 60)), ActorRefs.NoSender);
        Assert.True(world.Run(60, () => world.Nodes.All(node => node.Earnings().Provers.Count == members
            && node.Earnings().Provers.All(prover => prover.ProofsAccepted > 0))));
        return world;
    }

    static Bytes32[] Heads(ChainWorld world)
        => [.. world.Running.Select(node => node.Status().HeadSelector).Distinct()];

    /// <summary>Frames are made by this network and all its nodes have them.</summary>
    static void AssertGoesOn(ChainWorld world, double seconds)
    {
        var head = world.Running.Max(node => node.Head);
        Assert.True(world.Run(seconds, () => world.Running.Min(node => node.Head) > head && Heads(world).Length == 1),
            string.Join('\n', world.Running.Select(node => node.Status().ToString())));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(20)]
    [Trait("speed", "slow")]
    public void A_network_that_was_killed_at_any_moment_goes_on(double away)
    {
        using var world = Working(3);
        for (var moment = 1; moment <= 12; moment++)
        {
            world.Run(2 + (moment * 0.13));
            foreach (var node in world.Nodes)
            {
                node.Kill();
                world.Run(moment % 4 * 0.07);
            }
            world.Run(away);
            world.Start();
            AssertGoesOn(world, 30);
        }
    }

    [Theory]
    [InlineData(3, 10)]
    [InlineData(3, 400)]
    [InlineData(7, 60)]
    [Trait("speed", "slow")]
    public void A_node_that_was_away_is_in_step_again(int members, double away)
    {
        using var world = Working(members);
        world.Nodes[1].Kill();
        world.Run(away);
        world.Start(1);
        AssertGoesOn(world, 30);
    }

    [Fact]
    public void Heads_are_equal_again_after_a_time_of_loss()
    {
        using var world = Working(3);
        world.Loss = 0.3;
        world.Run(95);
        world.Loss = 0;
        AssertGoesOn(world, 30);
    }

    [Fact]
    public void Heads_are_equal_again_after_a_node_was_heard_but_heard_nothing()
    {
        using var world = Working(3);
        world.Deaf.UnionWith([(0, 2), (1, 2)]);
        world.Run(95);
        world.Deaf.Clear();
        AssertGoesOn(world, 30);
    }
}
