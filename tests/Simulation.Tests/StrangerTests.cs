using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

/// <summary>What a key that is not a member's, such as a host's, gets on the peer protocols.</summary>
public sealed class StrangerTests
{
    static readonly TimeSpan Wait = TimeSpan.FromSeconds(10);

    [Fact]
    public void Only_a_member_gets_the_health_of_a_member()
    {
        var scenario = new Scenario { Seed = 1, Always = [], FaultPoints = 0, Chaos = Chaos.Fifo };
        var cluster = Cluster.Of(new ScenarioRun(scenario, new SimCatalog()));
        using var world = cluster.World;
        var network = HouseNetwork.Build(world, 2, new HouseSettings { HasServices = true });
        var (asked, other) = (cluster.Nodes[0], cluster.Nodes[1]);
        var id = network.IdentityOf(asked).PeerId;
        var identity = new NodeIdentity("stranger", new byte[32], Hashes.Sha256([1]));
        IActorRef stranger = ActorRefs.Nobody;
        world.Run(Wait);
        world.Await(() => cluster.RunAsync(asked, actors =>
        {
            actors.Net.Tell(PeerProtocols.Health.ServedBy(asked.System!.ActorOf(NodeProps.Of(() => new Reporter()))));
            return Task.FromResult<object?>(null);
        }), Wait);
        world.AddHolder(context => stranger = context.System.ActorOf(PeerManager.Props(
            new NetSettings { Bootstrap = [SimNetwork.AddressOf(asked)] }, context.Transport(identity.PeerId),
            identity), "net"), "stranger");
        world.Run(Wait);

        Assert.IsType<ResponseReceived>(
            world.Await(() => cluster.RunAsync(other, actors => AskHealthAsync(actors.Net)), 2 * Wait));
        Assert.IsType<ResponseReceived>(world.Await(
            () => stranger.Ask<object>(PeerProtocols.Locate.Request(id, new byte[Bytes32.Length], Wait), Wait), Wait));
        Assert.IsType<RequestFailed>(world.Await(() => AskHealthAsync(stranger), 2 * Wait));

        async Task<object?> AskHealthAsync(IActorRef net)
            => await net.Ask<object>(PeerProtocols.Health.Request(id, new byte[1], Wait / 2), Wait);
    }

    sealed class Reporter : ReceiveActor
    {
        public Reporter() => Receive<RequestReceived>(_ => Sender.Tell(new SendResponse(new byte[1])));
    }
}
