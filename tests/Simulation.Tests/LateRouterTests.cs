using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

/// <summary>A node dials its peers before its gossip router has started, on a busy machine long before.</summary>
public sealed class LateRouterTests
{
    const string Topic = "qa/00ff/frames";

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(12)]
    [InlineData(120)]
    public void A_peer_joins_the_mesh_however_late_its_router_starts(int seconds)
    {
        using var world = World.Create(1);
        var (nets, topics) = (new IActorRef[2], new IActorRef[2]);
        world.AddNodes(2, context =>
        {
            var (index, system) = (context.Node.Index, context.System);
            var identity = FakeIdentity.Of((byte)(index + 1));
            nets[index] = system.ActorOf(
                PeerManager.Props(new NetSettings(), context.Transport(identity.PeerId), identity), "net");
            world.After((1 + (index * seconds)) * Second, () =>
            {
                topics[index] = system.ActorOf(
                    TopicsManager.Props(identity, new TopicsSettings(), nets[index], index), "topics");
                topics[index].Tell(new JoinTopic(Topic, system.ActorOf(NodeProps.Of(() => new Subscriber()))));
            });
        });
        world.Run(Second);
        nets[1].Tell(new DialOnce(SimNetwork.AddressOf(world.Nodes[0]), PeerSource.Configured));
        world.Run((seconds + 5) * Second);
        foreach (var manager in topics)
        {
            var list = world.Await(() => Asking.Ask<TopicList>(manager, new GetTopics(), Second), Second);
            Assert.Single(Assert.Single(list.Items).Mesh);
        }
    }

    sealed class Subscriber : ReceiveActor
    {
        public Subscriber() => ReceiveAny(static _ => { });
    }
}
