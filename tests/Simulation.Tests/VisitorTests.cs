using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;
using QuilActors.TestKit.Sim;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

public sealed class VisitorTests : IDisposable
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    readonly World _world = World.Create(1);
    readonly SeededBytes _random = new(1);
    readonly AccountKey _account = new(new byte[32]);
    readonly List<SimNode> _toldOfPeer = [];

    public VisitorTests() => _world.On<PeerConnected>((node, _) => _toldOfPeer.Add(node));

    public void Dispose() => _world.Dispose();

    [Fact]
    public void Holders_are_dialled_on_demand_are_no_peers_and_are_closed_when_idle()
    {
        var (member, holder, other) = (Start(new() { PeersMax = 1 }), Start(new() { IsVisitor = true }), Start(new()));
        Connect(other, member);

        Assert.Null(Put(member, holder.Address));
        Assert.Equal(other.Identity.PeerId, Assert.Single(PeersOf(member)).Id);
        Assert.Single(PeersOf(holder));
        _world.Run(Visitors.IdleAfter + 10 * Second);
        Assert.Empty(PeersOf(holder));
        Assert.Null(Put(member, holder.Address));
        Assert.Single(_toldOfPeer, node => node == member.Node);
    }

    [Fact]
    public void A_holder_that_dials_the_member_needs_no_reachable_address()
    {
        var (member, holder) = (Start(new()), Start(new() { IsVisitor = true }));
        Assert.Equal(HolderFault.Unreachable, Put(member, holder.Address with { Addresses = [] }));
        Connect(holder, member);
        Assert.Empty(PeersOf(member));
        Assert.Null(Put(member, holder.Address with { Addresses = [] }));
        Assert.Equal(HolderFault.Unreachable, Put(holder, member.Address));
    }

    [Fact]
    public void A_member_holds_for_itself_and_for_others_and_stays_a_peer()
    {
        var (one, two) = (Start(new()), Start(new()));
        Assert.Null(Put(one, one.Address));
        Assert.Null(Put(one, two.Address));
        _world.Run(Visitors.IdleAfter + 10 * Second);
        Assert.Single(PeersOf(one));
        Assert.Single(_toldOfPeer, node => node == one.Node);
    }

    [Fact]
    public void Strangers_neither_lock_a_member_out_nor_displace_it()
    {
        var (member, holder) = (Start(new()), Start(new() { IsVisitor = true, PeersMax = 2 }));
        for (var i = 0; i < 6; i++)
        {
            Connect(Start(new()), holder);
            if (i == 2)
                Assert.Null(Put(member, holder.Address));
        }
        Assert.Equal(2, PeersOf(holder).Count);
        Assert.Contains(PeersOf(holder), peer => peer.Id == member.Identity.PeerId);
    }

    [Fact]
    public void A_node_that_is_full_of_strangers_still_dials_a_seat_and_keeps_it()
    {
        var (node, seat) = (Start(new() { PeersMax = 2 }), Start(new()));
        node.Net.Tell(new ReserveFor([seat.Identity.PeerId]));
        for (var i = 0; i < 6; i++)
        {
            Connect(Start(new()), node);
            if (i == 2)
                node.Net.Tell(new DialOnce(SimNetwork.AddressOf(seat.Node).WithPeer(seat.Identity.PeerId), default));
        }
        Assert.Equal(2, PeersOf(node).Count);
        Assert.Contains(PeersOf(node), peer => peer.Id == seat.Identity.PeerId);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_is_full_of_strangers_makes_room_for_a_member(bool dialsIt)
    {
        var (node, member) = (Start(new() { PeersMax = 2 }), Start(new()));
        node.Net.Tell(new MakeRoomFor([member.Identity.PeerId]));
        for (var i = 0; i < 6; i++)
        {
            Connect(Start(new()), node);
            if (i == 2 && dialsIt)
            {
                node.Net.Tell(new DialOnce(
                    SimNetwork.AddressOf(member.Node).WithPeer(member.Identity.PeerId), default));
            }
            else if (i == 2)
                Connect(member, node);
        }
        Assert.Equal(2, PeersOf(node).Count);
        Assert.Contains(PeersOf(node), peer => peer.Id == member.Identity.PeerId);
    }

    [Fact]
    public void Members_of_different_networks_share_only_the_protocols_that_allow_visitors()
    {
        var (account, market) = (Start(new()), Start(new()));

        Assert.IsType<ResponseReceived>(Visit(account, market));

        Assert.Empty(PeersOf(account));
        Assert.Empty(PeersOf(market));
        Assert.DoesNotContain(account.Node, _toldOfPeer);
        Assert.Equal(HolderFault.Unreachable, Put(account, market.Address));
        Assert.IsType<RequestFailed>(Visit(market, account));
    }

    [Fact]
    public void Each_request_of_a_visitor_returns_its_share_of_the_limits()
    {
        var (account, market) = (Start(new()), Start(new()));
        for (var i = 0; i < 2 * NetLimits.InboundBytesPerPeerMax / Server.Bytes; i++)
            Assert.IsType<ResponseReceived>(Visit(account, market));
    }

    [Fact]
    public void A_new_visitor_displaces_the_oldest_stranger()
    {
        var visitors = new Visitors(new DialScheduler());
        var peers = Enumerable.Range(0, Visitors.StrangersMax + 2)
            .Select(_ => PeerId.FromEd25519(_random.Next(32))).ToList();
        foreach (var (time, peer) in peers.Index())
            visitors.Add(peer, new Instant(time));
        visitors.OnUsed(peers[0], default);

        Assert.Equal(peers[1], Assert.Single(visitors.Surplus()));
    }

    object Visit(Peer from, Peer to)
    {
        var request = new SendRequest(to.Identity.PeerId, Server.ProtocolId, new byte[1], 30 * Second);
        var visit = new SendVisitorRequest(request, to.Address.Addresses) { Foreign = ForeignPeer.Network };
        return _world.Await(() => Asking.Ask<object>(from.Net, visit, 60 * Second), 90 * Second);
    }

    Peer Start(NetSettings settings)
    {
        // No signature of a node is needed here, so any bytes do as its key.
        var identity = new NodeIdentity("node", new byte[32], new Bytes32(_random.Next(32)));
        IActorRef net = ActorRefs.Nobody;
        var node = _world.AddNode(context =>
        {
            net = context.System.ActorOf(
                PeerManager.Props(settings, context.Transport(identity.PeerId), identity), "net");
            var ports = new HolderPorts(new MemoryHolderDisk()) { Account = _account.PublicKey };
            context.System.ActorOf(HolderActor.Props(identity, settings.Signatures, ports, net), "holder");
            var server = context.System.ActorOf(NodeProps.Of(() => new Server()), "server");
            net.Tell(new RegisterProtocol(Server.ProtocolId, server, 1, Server.Bytes) { AllowsVisitors = true });
            context.System.EventStream.Subscribe(
                context.System.ActorOf(NodeProps.Of(() => new Subscriber()), "subscriber"), typeof(PeerConnected));
        });
        _world.Run(Second);
        return new Peer(node, identity, net);
    }

    void Connect(Peer from, Peer to)
    {
        from.Net.Tell(new DialOnce(SimNetwork.AddressOf(to.Node), PeerSource.Configured));
        _world.Run(2 * Second);
    }

    HolderFault? Put(Peer from, HolderAddress to)
    {
        var client = new HolderClient(
            new NetHolderLink(from.Net).SendAsync, from.Identity.PublicKey, _account, 0, _random.Next);
        var piece = _random.Next(5_000);
        return _world.Await(() => client.PutAsync(to, StripeCodec.RootOf(piece), piece), 90 * Second)?.Fault;
    }

    IReadOnlyList<PeerInfo> PeersOf(Peer peer)
        => _world.Await(() => Asking.Ask<PeerList>(peer.Net, new GetPeers(), Second), Second).Items;

    sealed class Server : ReceiveActor
    {
        public const string ProtocolId = "/open/1";
        public const int Bytes = 2 << 20;

        public Server() => ReceiveAny(_ => Sender.Tell(new SendResponse(new byte[Bytes])));
    }

    sealed class Subscriber : ReceiveActor
    {
        public Subscriber() => ReceiveAny(_ => { });
    }

    sealed record Peer(SimNode Node, NodeIdentity Identity, IActorRef Net)
    {
        public HolderAddress Address => new(Identity.PublicKey, [$"{SimNetwork.AddressOf(Node)}"]);
    }
}
