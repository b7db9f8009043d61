using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

public sealed class SilentPeerTests
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_lone_member_makes_frames_while_a_peer_without_a_chain_is_connected()
    {
        using var world = World.Create(1);
        HouseNetwork.Build(world, 1, HouseSettings.Devnet with { ShardBits = 0 });
        var (member, head, peers) = (world.Nodes[0], 0UL, 0);
        world.On<LeaderTurn>((_, turn) => head = turn.Parent.Number);
        world.On<PeerConnected>((node, _) => peers += node == member ? 1 : 0);
        var identity = new NodeIdentity("stranger", new byte[32], new Bytes32(new byte[32]));
        world.AddNode(context => context.System
            .ActorOf(PeerManager.Props(new NetSettings(), context.Transport(identity.PeerId), identity), "net")
            .Tell(new DialOnce(SimNetwork.AddressOf(member), PeerSource.Configured)));
        Assert.True(world.RunUntil(() => peers > 0, 10 * Second));
        var before = head;

        world.Run(20 * Second);

        Assert.InRange(head - before, 15UL, 21UL);
    }
}
