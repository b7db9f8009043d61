using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

/// <summary>Machines 1 and 2 have one key, and machine 0 is a peer of both.</summary>
public sealed class OneKeyTests : IDisposable
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    readonly World _world = World.Create(1);
    readonly IActorRef[] _managers = new IActorRef[3];
    readonly List<object>[] _facts = [[], [], []];

    public OneKeyTests()
    {
        NodeIdentity[] identities = [FakeIdentity.Of(1), FakeIdentity.Of(2), FakeIdentity.Of(2)];
        _world.AddNodes(3, context =>
        {
            var index = context.Node.Index;
            _managers[index] = context.System.ActorOf(PeerManager.Props(
                new NetSettings(), context.Transport(identities[index].PeerId), identities[index]), "net");
            context.System.ActorOf(NodeProps.Of(() => new Listener(_facts[index], _managers[index])), "listener");
        });
        _world.Run(Second);
        Dial(from: 1, to: 0);
    }

    public void Dispose() => _world.Dispose();

    [Fact]
    public void A_peer_that_moved_to_another_machine_is_heard_there_soon()
    {
        _world.At(_world.Now).Pause(_world.Nodes[1]).For(TimeSpan.FromMinutes(5));
        Dial(from: 2, to: 0);
        _world.Run(4 * Second);
        var peer = Assert.Single(_facts[0].OfType<PeerList>().Last().Items);
        Assert.Equal(SimNetwork.AddressOf(_world.Nodes[2]), peer.Addresses[0]);
        Assert.DoesNotContain(_facts[0], fact => fact is PeerDisconnected);
    }

    [Fact]
    public void Two_nodes_with_one_key_are_named_to_each_other_until_one_is_gone()
    {
        Dial(from: 2, to: 0);
        _world.Run(10 * Second);
        for (var i = 1; i <= 2; i++)
        {
            var told = Assert.Single(_facts[i].OfType<SubjectDegraded>());
            Assert.Contains(SimNetwork.AddressOf(_world.Nodes[3 - i]).Host, told.Reason, StringComparison.Ordinal);
        }
        Assert.Empty(_facts[0].OfType<SubjectDegraded>());
        _world.At(_world.Now).Crash(_world.Nodes[2]);
        _world.Run(TimeSpan.FromMinutes(5));
        Assert.Single(_facts[1].OfType<SubjectRestored>());
    }

    void Dial(int from, int to)
    {
        _managers[from].Tell(new ConnectTo(SimNetwork.AddressOf(_world.Nodes[to])));
        _world.Run(Second);
    }

    /// <summary>Keeps what its node tells, and asks for the peers each second.</summary>
    sealed class Listener : ReceiveActor, IWithTimers
    {
        public Listener(List<object> facts, IActorRef net)
        {
            Receive<AskNow>(_ => net.Tell(new GetPeers()));
            ReceiveAny(facts.Add);
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart()
        {
            foreach (var type in new[] { typeof(SubjectDegraded), typeof(SubjectRestored), typeof(PeerDisconnected) })
                Context.System.EventStream.Subscribe(Self, type);
            Timers.StartPeriodicTimer(nameof(AskNow), new AskNow(), Second, Second);
        }

        sealed record AskNow;
    }
}
