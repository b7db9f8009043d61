using Google.Protobuf;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Transport;

/// <summary>Numbered as in the hop protocol. The stop protocol has no reservations, and numbers one lower.</summary>
enum RelayMessageKind
{
    Reserve = 0,
    Connect = 1,
    Status = 2,
}

/// <summary>The status codes of circuit relay v2.</summary>
enum RelayStatus
{
    None = 0,
    Ok = 100,
    ReservationRefused = 200,
    ResourceLimitExceeded = 201,
    PermissionDenied = 202,
    ConnectionFailed = 203,
    NoReservation = 204,
    MalformedMessage = 400,
    UnexpectedMessage = 401,
}

/// <summary>A message of libp2p's circuit relay v2. Clients speak the hop protocol to a relay, which speaks the stop
/// protocol to the target of a circuit.</summary>
/// <param name="Peer">In a request to connect: the target (hop) or the source (stop).</param>
sealed record RelayMessage(RelayMessageKind Kind, PeerId? Peer = null, RelayStatus Status = RelayStatus.None)
{
    public const string HopId = "/libp2p/circuit/relay/0.2.0/hop", StopId = "/libp2p/circuit/relay/0.2.0/stop";
    public const int BytesMax = 4096;

    /// <summary>Whether the relay ends circuits after some time or bytes. Ours never does.</summary>
    public bool IsLimited { get; private init; }

    /// <summary>Why the relay did not grant a request; null if it did.</summary>
    public string? Refusal => Status switch
    {
        RelayStatus.Ok => null,
        RelayStatus.PermissionDenied => "the relay does not serve this peer",
        RelayStatus.NoReservation => "the peer has no reservation at the relay",
        RelayStatus.ConnectionFailed => "the peer did not answer the relay",
        RelayStatus.ReservationRefused or RelayStatus.ResourceLimitExceeded => "the relay is at its limit",
        _ => $"the relay answered with status {(int)Status}",
    };

    public static RelayMessage Answer(RelayStatus status) => new(RelayMessageKind.Status, null, status);

    /// <summary>The hop message that grants a reservation. It omits the voucher, which is optional.</summary>
    /// <param name="addresses">The relay's, each with its peer id.</param>
    public static byte[] EncodeGrant(ulong expiresUnixSeconds, IEnumerable<Multiaddr> addresses) => new Proto.RelayHop
    {
        Type = (int)RelayMessageKind.Status,
        Status = (int)RelayStatus.Ok,
        Reservation = new Proto.RelayReservation
        {
            Expire = expiresUnixSeconds,
            Addrs = { addresses.Select(static address => ByteString.CopyFrom(address.Encode())) },
        },
    }.ToByteArray();

    /// <summary>Null if the message is malformed.</summary>
    public static RelayMessage? ReadHop(ReadOnlySpan<byte> bytes)
        => Parse(Proto.RelayHop.Parser, bytes) is { HasType: true } hop
            && Validate((RelayMessageKind)hop.Type, hop.Peer, hop.Status) is { } message
            ? message with { IsLimited = hop.Limit is { Duration: > 0 } or { Data: > 0 } }
            : null;

    /// <summary>Null if the message is malformed.</summary>
    public static RelayMessage? ReadStop(ReadOnlySpan<byte> bytes)
        => Parse(Proto.RelayStop.Parser, bytes) is { HasType: true, Type: 0 or 1 } stop
            ? Validate((RelayMessageKind)(stop.Type + 1), stop.Peer, stop.Status)
            : null;

    public byte[] EncodeHop()
    {
        var hop = new Proto.RelayHop { Type = (int)Kind, Peer = PeerField() };
        if (Kind == RelayMessageKind.Status)
            hop.Status = (int)Status;
        return hop.ToByteArray();
    }

    public byte[] EncodeStop()
    {
        var stop = new Proto.RelayStop { Type = (int)Kind - 1, Peer = PeerField() };
        if (Kind == RelayMessageKind.Status)
            stop.Status = (int)Status;
        return stop.ToByteArray();
    }

    Proto.RelayPeer? PeerField()
        => Peer is { } peer ? new Proto.RelayPeer { Id = ByteString.CopyFrom(peer.Bytes.Span) } : null;

    static RelayMessage? Validate(RelayMessageKind kind, Proto.RelayPeer? peer, int status) => kind switch
    {
        RelayMessageKind.Reserve => new RelayMessage(kind),
        RelayMessageKind.Connect when peer is not null && PeerId.TryFromBytes(peer.Id.Span, out var id)
            => new RelayMessage(kind, id),
        RelayMessageKind.Status => Answer((RelayStatus)status),
        _ => null,
    };

    static T? Parse<T>(MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : class, IMessage<T>
    {
        try
        {
            return bytes.Length <= BytesMax ? parser.ParseFrom(bytes) : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
