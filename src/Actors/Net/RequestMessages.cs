using Akka.Actor;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Net;

/// <summary>To /user/net: <paramref name="Handler"/> answers requests of a protocol from now on. Each request reaches
/// it as <see cref="RequestReceived"/>; it answers Sender with <see cref="SendResponse"/> or
/// <see cref="RefuseRequest"/>. A later registration of the same id takes its place.</summary>
/// <param name="RequestBytesMax">A longer request is reset before it is read; at most
/// <see cref="NetLimits.MessageBytesMax"/>.</param>
/// <param name="ResponseBytesMax">A longer response is a bug in the handler, and resets the stream.</param>
sealed record RegisterProtocol(
    string ProtocolId, IActorRef Handler, int RequestBytesMax, int ResponseBytesMax)
{
    /// <summary>Whether <see cref="Visitors"/> may send these requests too.</summary>
    internal bool AllowsVisitors { get; init; }

    /// <summary>Whether peers may reuse streams (<see cref="IdleStreams"/>). The handler must authorize each request.
    /// </summary>
    internal bool KeepsStreams { get; init; }
}

/// <summary>To /user/net: one request on a stream of its own over the oldest connection. Sender gets
/// <see cref="ResponseReceived"/> or <see cref="RequestFailed"/>, always one of them and at latest at the deadline.
/// </summary>
sealed record SendRequest(PeerId To, string ProtocolId, ReadOnlyMemory<byte> Payload, TimeSpan Deadline)
{
    /// <summary>Follows <see cref="Payload"/> in the same message, so a large body need not be copied.</summary>
    public ReadOnlyMemory<byte> Rest { get; init; }

    /// <summary>For the replication protocol: the request takes the block link if one is open.</summary>
    internal bool MovesBlocks { get; init; }

    internal int Bytes => Payload.Length + Rest.Length;
}

/// <summary>The peer's whole answer to a <see cref="SendRequest"/>.</summary>
sealed record ResponseReceived(PeerId From, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The pooled buffer of a block-sized payload. The receiver may return it once, when done.</summary>
    internal LentBytes? Lent { get; init; }
}

/// <summary>A request failed: not connected, unknown protocol, refused, too long, timed out or reset.</summary>
sealed record RequestFailed(PeerId To, string Reason);

/// <summary>To the handler of a protocol: a peer's whole request. Answer Sender.</summary>
sealed record RequestReceived(PeerId From, string ProtocolId, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The pooled buffer of a block-sized payload. The handler may return it once, when done.</summary>
    public LentBytes? Lent { get; init; }

    /// <summary>Where the peer's connection comes from; null for a request of this node itself.</summary>
    internal Multiaddr? Address { get; init; }
}

/// <summary>The answer to a <see cref="RequestReceived"/>, told to its Sender. After
/// <see cref="NetLimits.ResponseDeadline"/> it is too late: the stream is reset.</summary>
sealed record SendResponse(ReadOnlyMemory<byte> Payload)
{
    /// <summary>The payload's pooled buffer, which is returned once it has been sent.</summary>
    internal LentBytes? Lent { get; init; }
}

/// <summary>Sent instead of <see cref="SendResponse"/> to reset the stream. The peer never sees the reason.</summary>
sealed record RefuseRequest(string Reason);
