using System.Net;
using QuilActors.Actors.Net;
using QuilActors.Host.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Net;

/// <summary>A relay on loopback that serves one peer, and the steps that tests of relays share.</summary>
sealed class TestRelay : IAsyncDisposable
{
    public TestRelay(PeerId served, int port = 0)
    {
        Server = new RelayServer(
            End.Transport, new RelaySettings(new IPEndPoint(IPAddress.Loopback, port), [served], 128, 1L << 30));
        Server.Start([]);
    }

    public TransportEnd End { get; } = new(9);

    public RelayServer Server { get; }

    public Multiaddr Address => Server.Addresses[0];

    public Multiaddr CircuitTo(PeerId peer) => Address.ToCircuit().WithPeer(peer);

    /// <summary>Starts a client, and waits for its reservation or for a problem that contains this text.</summary>
    public static async Task<RelayClient> ReserveAsync(TcpTransport transport, Multiaddr relay, string? problem = null)
    {
        var client = new RelayClient(transport, relay, static _ => { });
        client.Start();
        await Eventually.ReadAsync(() => Task.FromResult(client.Problem),
            now => problem is null ? now is null : now?.Contains(problem, StringComparison.Ordinal) == true);
        return client;
    }

    /// <summary>By default, sends more than all windows and buffers on the way hold.</summary>
    public static async Task EchoAsync(IPeerConnection connection, int bytes = 8 << 20)
    {
        SendingSink? sink = null;
        Assert.True(connection.OpenStream([TransportEnd.Echo], stream => sink = new SendingSink(stream, bytes)));
        Assert.Null(await sink!.Closed);
        Assert.True(Enumerable.Range(0, bytes).Select(at => SendingSink.At(at)).SequenceEqual(sink.Received.ToArray()));
    }

    public Task UntilAsync(int reservations, int circuits)
        => Eventually.ReadAsync(() => Task.FromResult(Server.Usage), usage => usage == (reservations, circuits));

    public ValueTask DisposeAsync() => End.DisposeAsync();
}
