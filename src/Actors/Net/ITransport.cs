using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Net;

/// <summary>Authenticated, multiplexed connections to other nodes, implemented over TCP with Noise and yamux (Host/Net)
/// and by a simulated network (TestKit). No call blocks. Events are raised on any thread, one at a time per
/// connection.</summary>
interface ITransport : IAsyncDisposable
{
    /// <summary>Null if blocks take streams like all other requests.</summary>
    internal IBlockTransport? Blocks => null;

    /// <summary>Call once, before any other member.</summary>
    void Start(ITransportEvents events);

    /// <summary>Binds a listener now; port 0 takes a free one. Returns the bound address.</summary>
    /// <exception cref="ListenFailedException">It cannot be bound.</exception>
    Multiaddr Listen(Multiaddr address);

    /// <summary>Closes the listener on a bound address; nothing when there is none.</summary>
    void StopListening(Multiaddr bound);

    /// <summary>The addresses of this machine's interfaces, on which a wildcard listener is reachable.</summary>
    IReadOnlyList<IPAddress> LocalAddresses() => [];

    /// <summary>Connects; the outcome comes with the number of the attempt. With /p2p/ in the address another peer is
    /// refused.</summary>
    void Dial(Multiaddr address, long attempt);

    /// <summary>Cancels a dial. Its outcome is still reported.</summary>
    void StopDial(long attempt)
    {
    }
}

/// <summary>Callbacks from a transport to the node.</summary>
interface ITransportEvents
{
    /// <summary>A connection is up and waits for <see cref="IPeerConnection.Start"/>; the attempt is null for inbound
    /// ones.</summary>
    void OnConnection(IPeerConnection connection, long? attempt);

    void OnDialFailed(long attempt, string reason);

    /// <summary>Somebody connected and was refused, or did not get through the handshake.</summary>
    void OnInboundFailed(Multiaddr remote, string reason)
    {
    }
}

/// <summary>One connection to an authenticated peer. All members may be called from any thread.</summary>
interface IPeerConnection
{
    /// <summary>Increases within one transport, so a lower id means an older connection.</summary>
    long Id { get; }

    PeerId Remote { get; }

    /// <summary>The address on the other end, without its /p2p/.</summary>
    Multiaddr RemoteAddress { get; }

    /// <summary>Identifies the remote process: equal for all connections to one run of a node.</summary>
    Bytes32 RemoteProcess { get; }

    /// <summary>The other end is this process.</summary>
    bool IsOwn { get; }

    PeerDirection Direction { get; }

    /// <summary>A counter that increases whenever data arrives from the peer.</summary>
    long Heard { get; }

    /// <summary>The open streams of both ends; 0 if the transport does not tell.</summary>
    internal int StreamCount => 0;

    /// <summary>Starts accepting inbound streams. Call once.</summary>
    void Start(IPeerConnectionEvents events);

    /// <summary>Opens a stream and negotiates one of the ids, the first that the peer speaks. The function makes the
    /// reader of the new stream. False, without calling it, when the connection takes no more streams.</summary>
    bool OpenStream(IReadOnlyList<string> protocolIds, Func<IPeerStream, IStreamSink> makeSink);

    /// <summary>Closes the connection, even if it was never started.</summary>
    void Close(string reason);
}

/// <summary>Callbacks from a connection to its owner.</summary>
interface IPeerConnectionEvents
{
    /// <summary>Whether inbound streams of this protocol are taken.</summary>
    bool Speaks(string protocolId);

    /// <summary>The reader of a stream the peer opened; null resets it.</summary>
    IStreamSink? OnInboundStream(IPeerStream stream, string protocolId);

    /// <summary>The last callback, made once after all streams have been notified.</summary>
    void OnClosed(string reason, bool isOurFault = false);
}

/// <summary>The writing side of a stream. All members may be called from any thread.</summary>
interface IPeerStream
{
    /// <summary>Queued bytes whose buffers are still in use.</summary>
    int UnsentBytes => 0;

    /// <summary>Queues bytes, which must not change afterwards. False while the send buffer is full
    /// (<see cref="IStreamSink.OnWritable"/> follows) or when the stream is not open for writing.</summary>
    bool TryWrite(ReadOnlyMemory<byte> bytes);

    /// <summary>Queues both buffers in order, or neither.</summary>
    bool TryWrite(ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> bytes)
        => TryWrite((byte[])[.. head.Span, .. bytes.Span]);

    /// <summary>Half-close after what is queued.</summary>
    void CloseWrite();

    /// <summary>Writes and half-closes, in one packet where the transport can.</summary>
    internal void WriteLast(ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> bytes)
    {
        TryWrite(head, bytes);
        CloseWrite();
    }

    void Reset(string reason);

    /// <summary>Gives the peer credit for bytes that are used.</summary>
    void Consume(int bytes);

    /// <inheritdoc cref="YamuxStream.Widen"/>
    internal void Widen()
    {
    }
}
