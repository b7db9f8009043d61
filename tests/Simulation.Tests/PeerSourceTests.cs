using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

public sealed class PeerSourceTests
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Connections of both directions come in any order, and some while the session of an earlier one ends.
    /// </summary>
    [Fact]
    public void A_peer_that_we_dialled_is_never_one_that_we_know_from_its_dial()
    {
        var outbound = 0;
        for (var seed = 1ul; seed <= 50; seed++)
        {
            using var world = World.Create(seed, new WorldOptions { Chaos = Chaos.Random });
            var seen = new List<PeerInfo>();
            var managers = new IActorRef[2];
            NodeIdentity[] identities = [FakeIdentity.Of(1), FakeIdentity.Of(2)];
            world.AddNodes(2, context =>
            {
                var index = context.Node.Index;
                var net = managers[index] = context.System.ActorOf(PeerManager.Props(
                    new NetSettings(), context.Transport(identities[index].PeerId), identities[index]), "net");
                context.System.ActorOf(NodeProps.Of(() => new Watcher(net, seen)), "watcher");
            });
            world.Run(Second);
            for (var round = 0; round < 5; round++)
            {
                managers[0].Tell(new ConnectTo(SimNetwork.AddressOf(world.Nodes[1])));
                managers[1].Tell(new ConnectTo(SimNetwork.AddressOf(world.Nodes[0])));
                world.Run(Second);
                managers[round % 2].Tell(new DisconnectFrom(identities[(round + 1) % 2].PeerId, "test"));
                world.Run(5 * Second);
            }
            Assert.DoesNotContain(
                seen, peer => peer is { Direction: PeerDirection.Outbound, Source: PeerSource.Inbound });
            outbound += seen.Count(peer => peer.Direction == PeerDirection.Outbound);
        }
        Assert.True(outbound > 100, $"only {outbound} of the lists had a peer that was dialled");
    }

    /// <summary>Asks for the list each tenth of a second.</summary>
    sealed class Watcher : ReceiveActor, IWithTimers
    {
        public Watcher(IActorRef net, List<PeerInfo> seen)
        {
            Receive<GetPeers>(question => net.Tell(question));
            Receive<PeerList>(list => seen.AddRange(list.Items));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart()
            => Timers.StartPeriodicTimer("ask", new GetPeers(), TimeSpan.FromSeconds(0.1), TimeSpan.FromSeconds(0.1));
    }
}
