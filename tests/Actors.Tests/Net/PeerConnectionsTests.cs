using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Net;

public sealed class PeerConnectionsTests
{
    readonly PeerConnections _connections = new();

    [Fact]
    public void Connections_of_one_process_are_never_in_doubt()
    {
        Add(1, process: 1);
        Add(2, process: 1);
        _connections.StartProbe();
        Assert.Empty(_connections.Suspects);
        Assert.Empty(_connections.TakeSilent());
        Assert.Equal(1, _connections.Oldest!.Id);
    }

    [Fact]
    public void An_older_connection_that_is_silent_gives_way_to_a_newer_one_elsewhere()
    {
        var (old, moved) = (Add(1, process: 1), Add(2, process: 2));
        _connections.StartProbe();
        moved.Heard++;
        Assert.Equal([old], _connections.TakeSilent());
        Assert.Equal(moved, Assert.Single(_connections.All));
        Assert.Null(_connections.Twins());
    }

    [Fact]
    public void Two_processes_that_both_speak_are_twins()
    {
        var (old, other) = (Add(1, process: 1), Add(2, process: 2));
        _connections.StartProbe();
        old.Heard++;
        Assert.Empty(_connections.TakeSilent());
        Assert.Null(_connections.Twins());
        other.Heard++;
        Assert.Equal((old, other), _connections.Twins());
        _connections.StartProbe();
        Assert.Null(_connections.Twins());
    }

    [Fact]
    public void With_too_many_connections_only_another_process_makes_room()
    {
        for (var id = 1; id <= NetLimits.ConnectionsPerPeerMax; id++)
            Add(id, process: 1);
        Assert.False(_connections.TryAdd(new FakeConnection(10, 1), out _));
        Assert.True(_connections.TryAdd(new FakeConnection(11, 2), out var yields));
        Assert.Equal(1, yields!.Id);
        Assert.Equal(NetLimits.ConnectionsPerPeerMax, _connections.All.Count);
    }

    FakeConnection Add(long id, byte process)
    {
        var connection = new FakeConnection(id, process);
        Assert.True(_connections.TryAdd(connection, out var yields));
        Assert.Null(yields);
        return connection;
    }

    sealed class FakeConnection(long id, byte process) : IPeerConnection
    {
        public long Id => id;

        public PeerId Remote => default;

        public Multiaddr RemoteAddress => new(HostKind.Ip4, "127.0.0.1", 1);

        public Bytes32 RemoteProcess { get; } = new(Enumerable.Repeat(process, Bytes32.Length).ToArray());

        public bool IsOwn => false;

        public PeerDirection Direction => PeerDirection.Inbound;

        public long Heard { get; set; }

        public void Start(IPeerConnectionEvents events) => throw new NotSupportedException();

        public bool OpenStream(IReadOnlyList<string> protocolIds, Func<IPeerStream, IStreamSink> makeSink)
            => throw new NotSupportedException();

        public void Close(string reason) => throw new NotSupportedException();
    }
}
