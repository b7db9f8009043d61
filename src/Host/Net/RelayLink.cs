using System.Threading.Channels;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;

namespace QuilActors.Host.Net;

/// <summary>Either end of a connection to a relay's port. It speaks only identify, ping and the relay protocols, and
/// the peer manager never sees it.</summary>
sealed class RelayLink : IPeerConnectionEvents
{
    const int BacklogMax = 64;

    readonly TcpTransport _transport;
    readonly string[] _protocols;
    readonly InboundLimits _limits = new();
    readonly Channel<RelayStream> _inbound = Channel.CreateBounded<RelayStream>(BacklogMax);

    /// <summary>Starts the connection.</summary>
    /// <param name="accepted">The relay protocols for which the peer may open streams.</param>
    public RelayLink(TcpTransport transport, IPeerConnection connection, params string[] accepted)
    {
        _transport = transport;
        _protocols = [IdentifyInfo.IdentifyId, PingProtocol.Id, .. accepted];
        Connection = connection;
        connection.Start(this);
    }

    public IPeerConnection Connection { get; }

    /// <exception cref="IOException">The connection has ended or has too many streams.</exception>
    public RelayStream Open(string protocolId)
    {
        RelayStream? opened = null;
        return Connection.OpenStream([protocolId], stream => opened = new RelayStream(stream))
            ? opened!
            : throw new IOException("the connection to the relay takes no more streams");
    }

    /// <summary>Handles inbound streams until the connection has ended.</summary>
    /// <param name="handle">Gets a deadline for the opening messages. The stream is reset when it returns.</param>
    public async Task ServeAsync(int streamsMax, Func<RelayStream, CancellationToken, Task> handle)
    {
        var running = new List<Task>();
        await foreach (var stream in _inbound.Reader.ReadAllAsync())
        {
            running.RemoveAll(static task => task.IsCompletedSuccessfully);
            if (running.Count < streamsMax)
                running.Add(HandleAsync(stream, handle));
            else
                stream.Shutdown();
        }
        await Task.WhenAll(running);
    }

    bool IPeerConnectionEvents.Speaks(string protocolId) => _protocols.Contains(protocolId);

    IStreamSink? IPeerConnectionEvents.OnInboundStream(IPeerStream stream, string protocolId)
    {
        switch (protocolId)
        {
            case IdentifyInfo.IdentifyId:
                stream.TryWrite(Uvarint.Prefix(Identify().Encode()));
                stream.CloseWrite();
                return new OneWriteSink(stream, []);
            case PingProtocol.Id:
                return _limits.TryTakePing() ? new PingEchoSink(stream, _limits) : null;
            default:
                var accepted = new RelayStream(stream);
                return _inbound.Writer.TryWrite(accepted) ? accepted : null;
        }
    }

    void IPeerConnectionEvents.OnClosed(string reason, bool isOurFault) => _inbound.Writer.TryComplete();

    IdentifyInfo Identify() => new()
    {
        Key = _transport.Identity.Key,
        Protocols = _protocols,
        ProtocolVersion = IdentifyInfo.ProtocolVersionText,
    };

    async Task HandleAsync(RelayStream stream, Func<RelayStream, CancellationToken, Task> handle)
    {
        await using var owned = stream;
        using var deadline = new CancellationTokenSource(TransportLimits.NegotiationDeadline, _transport.Time);
        try
        {
            await handle(stream, deadline.Token);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The peer left or was too slow, which ends only this stream.
        }
    }
}
