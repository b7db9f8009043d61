using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

public sealed class MemberDialerTests
{
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void A_learner_finds_the_members_that_its_settings_do_not_name()
    {
        const int Members = 8;
        using var world = World.Create(1);
        HouseNetwork.Build(world, Members, HouseSettings.Devnet with { Dials = 1, ShardBits = 0 });
        var learner = world.Nodes[0];
        var peers = new HashSet<PeerId>();
        world.On<PeerConnected>((node, connected) =>
        {
            if (node == learner)
                peers.Add(connected.Peer);
        });
        world.Run(Minute / 3);
        Assert.InRange(peers.Count, 1, Members / 2);

        learner.ReplaceDisk(null);
        learner.Start();
        Assert.True(world.RunUntil(() => Verdict().Learners != StateParts.None, Minute));
        Assert.True(world.RunUntil(() => Verdict().IsTrusted(StateParts.All), 2 * Minute), $"{Verdict()}");
        Assert.InRange(peers.Count, (Members / 2) + 1, Members - 1);

        StateVerdict Verdict() => RollbackStatus.Of(learner.System!).Verdict;
    }
}
