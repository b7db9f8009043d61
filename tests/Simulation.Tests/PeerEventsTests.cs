using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

public sealed class PeerEventsTests
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Who keeps peers by events and lists would take a peer back that is gone.</summary>
    [Fact]
    public void No_list_has_a_peer_again_that_was_told_to_be_gone()
    {
        var lists = 0;
        for (var seed = 1ul; seed <= 100; seed++)
        {
            using var world = World.Create(seed, new WorldOptions { Chaos = Chaos.Random });
            var seen = new Seen();
            var managers = new IActorRef[2];
            NodeIdentity[] identities = [FakeIdentity.Of(1), FakeIdentity.Of(2)];
            world.AddNodes(2, context =>
            {
                var index = context.Node.Index;
                var net = managers[index] = context.System.ActorOf(PeerManager.Props(
                    new NetSettings(), context.Transport(identities[index].PeerId), identities[index]), "net");
                if (index == 0)
                    context.System.ActorOf(NodeProps.Of(() => new Watcher(net, seen)), "watcher");
            });
            world.Run(Second);
            managers[1].Tell(new DialOnce(SimNetwork.AddressOf(world.Nodes[0]), PeerSource.Configured));
            world.Run(10 * Second);
            Assert.True(seen.IsGone, $"seed {seed}: the peer did not come and go");
            Assert.False(seen.IsBack, $"seed {seed}: a list has the peer after it was told to be gone");
            lists += seen.Lists;
        }
        Assert.True(lists > 200, $"only {lists} lists had the peer");
    }

    sealed class Seen
    {
        public int Lists { get; set; }

        public bool IsGone { get; set; }

        public bool IsBack { get; set; }
    }

    /// <summary>Ends the connection to each peer that comes, and asks for the list over and over meanwhile.</summary>
    sealed class Watcher : ReceiveActor
    {
        const int QuestionsMax = 50;

        int _questions;

        public Watcher(IActorRef net, Seen seen)
        {
            Receive<PeerConnected>(up =>
            {
                net.Tell(new DisconnectFrom(up.Peer, "test"));
                net.Tell(new GetPeers());
            });
            Receive<PeerDisconnected>(_ => seen.IsGone = true);
            Receive<PeerList>(list =>
            {
                seen.Lists += list.Items.Count;
                seen.IsBack |= seen.IsGone && list.Items.Count > 0;
                if (++_questions < QuestionsMax)
                    net.Tell(new GetPeers());
            });
        }

        protected override void PreStart()
        {
            Context.System.EventStream.Subscribe(Self, typeof(PeerConnected));
            Context.System.EventStream.Subscribe(Self, typeof(PeerDisconnected));
        }
    }
}
