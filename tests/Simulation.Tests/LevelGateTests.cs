using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

/// <summary>The first node requires the floor, as a member does. The second one announces what the test chooses.
/// </summary>
public sealed class LevelGateTests : IDisposable
{
    const int Current = 0, Other = 1;

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1), Patience = 2 * OlderMembers.Grace;

    readonly World _world = World.Create(1, new WorldOptions { Chaos = Chaos.Random });
    readonly NodeIdentity[] _identities = [FakeIdentity.Of(1), FakeIdentity.Of(2)];
    readonly IActorRef[] _nets = new IActorRef[2], _handlers = new IActorRef[2];
    readonly List<object>[] _seen = [[], []];

    public LevelGateTests()
    {
        _world.AddNodes(2, context =>
        {
            var (index, system) = (context.Node.Index, context.System);
            var settings = new NetSettings { MemberLevel = index == Current ? ChainLevel.Floor : ChainLevel.Initial };
            var net = _nets[index] = system.ActorOf(PeerManager.Props(
                settings, context.Transport(_identities[index].PeerId), _identities[index]), "net");
            var handler = _handlers[index] = system.ActorOf(NodeProps.Of(() => new Handler(_seen[index])));
            net.Tell(PeerProtocols.Logs.ServedBy(handler));
            net.Tell(PeerProtocols.Trail.ServedBy(handler));
            net.Tell(new RegisterChannelHandler(PeerProtocols.Table.Id, handler, 16));
        });
        _world.Run(Second);
        Announce(ChainLevel.Floor - 1);
        _nets[Other].Tell(new DialOnce(SimNetwork.AddressOf(_world.Nodes[Current]), PeerSource.Configured));
        _world.Run(Second);
    }

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData(Current)]
    [InlineData(Other)]
    public void A_peer_below_the_floor_gets_no_protocol_of_members_in_either_direction(int sender)
    {
        SendAll(sender, Patience);
        _world.Run(Patience);
        SendAll(sender, Patience);
        _world.Run(Second);

        Assert.Equal([PeerProtocols.Trail.Id, PeerProtocols.Trail.Id], Received(1 - sender));
        Assert.Equal(2, _seen[sender].OfType<RequestFailed>().Count());
    }

    [Theory]
    [InlineData(Current)]
    [InlineData(Other)]
    public void Messages_wait_for_a_peer_that_announces_its_level_late(int sender)
    {
        SendAll(sender, Patience);
        _world.Run(Second);
        Assert.Equal([PeerProtocols.Trail.Id], Received(1 - sender));

        Announce(ChainLevel.Floor);
        _world.Run(Second);

        Assert.Equal([PeerProtocols.Logs.Id, PeerProtocols.Table.Id, PeerProtocols.Trail.Id], Received(1 - sender));
        Assert.Empty(_seen[sender].OfType<RequestFailed>());
    }

    [Fact]
    public void A_waiting_request_fails_at_its_deadline_and_is_not_sent_afterwards()
    {
        SendAll(Current, Second);
        _world.Run(2 * Second);
        Assert.Single(_seen[Current].OfType<RequestFailed>());

        Announce(ChainLevel.Floor);
        _world.Run(Second);

        Assert.DoesNotContain(PeerProtocols.Logs.Id, Received(Other));
    }

    [Fact]
    public void A_peer_cannot_make_more_than_a_mebibyte_wait()
    {
        for (var i = 0; i < 3; i++)
        {
            _nets[Other].Tell(PeerProtocols.Logs.Request(_identities[Current].PeerId, new byte[400 << 10], Patience),
                _handlers[Other]);
        }
        _world.Run(3 * Second);
        Assert.Single(_seen[Other].OfType<RequestFailed>());

        Announce(ChainLevel.Floor);
        _world.Run(Second);

        Assert.Equal([PeerProtocols.Logs.Id, PeerProtocols.Logs.Id], Received(Current));
    }

    [Fact]
    public void A_level_that_is_announced_after_the_wait_still_counts()
    {
        _world.Run(Patience);
        Announce(ChainLevel.Floor);
        _world.Run(Second);

        SendAll(Current, Second);
        _world.Run(Second);

        Assert.Equal([PeerProtocols.Logs.Id, PeerProtocols.Table.Id, PeerProtocols.Trail.Id], Received(Other));
    }

    void Announce(int level) => _nets[Other].Tell(PeerProtocols.Level(level).ServedBy(_handlers[Other]));

    /// <summary>Sends a request and a frame for members, and a request for any peer.</summary>
    void SendAll(int sender, TimeSpan deadline)
    {
        var (net, handler, to) = (_nets[sender], _handlers[sender], _identities[1 - sender].PeerId);
        net.Tell(PeerProtocols.Logs.Request(to, new byte[1], deadline), handler);
        net.Tell(PeerProtocols.Trail.Request(to, new byte[1], deadline), handler);
        net.Tell(new OpenChannel(to, [PeerProtocols.Table.Id], handler));
    }

    string[] Received(int node) => [.. _seen[node]
        .Select(static one => (one as RequestReceived)?.ProtocolId ?? (one as FrameReceived)?.ProtocolId)
        .OfType<string>().Order(StringComparer.Ordinal)];

    sealed class Handler : ReceiveActor
    {
        public Handler(List<object> seen) => ReceiveAny(message =>
        {
            seen.Add(message);
            if (message is RequestReceived)
                Sender.Tell(new SendResponse(new byte[1]));
            else if (message is ChannelOpened opened)
                opened.Channel.Tell(new SendFrame(opened.Peer, opened.ProtocolId, new byte[1], default));
        });
    }
}
