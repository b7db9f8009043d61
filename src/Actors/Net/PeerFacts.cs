using Akka.Event;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Net;

/// <summary>On the event stream: the first connection to a peer is up.</summary>
public sealed record PeerConnected(PeerId Peer);

/// <summary>On the event stream: the last connection to a peer is gone. No <see cref="PeerList"/> that comes later has
/// it, until it connects again.</summary>
public sealed record PeerDisconnected(PeerId Peer);

/// <summary>On the event stream: new streams to a peer go over another connection now, although the peer was never
/// disconnected. That happens when it restarts before its old connection has timed out.</summary>
sealed record PeerReconnected(PeerId Peer);

/// <summary>On the event stream: nothing comes from a connected peer, not even the answer to a ping. Its connection
/// times out much later.</summary>
public sealed record PeerSilent(PeerId Peer);

/// <summary>On the event stream: a silent peer can be heard again.</summary>
public sealed record PeerHeard(PeerId Peer);

/// <summary>On the event stream: identify told what the peer speaks (again after a push).</summary>
public sealed record PeerIdentified(PeerId Peer, string Agent, IReadOnlyList<string> Protocols);

/// <summary>On the event stream: our listener is bound; the port is the real one, with our /p2p/ id.</summary>
public sealed record Listening(Multiaddr Address);

/// <summary>On the event stream: a listener cannot be bound; it is tried again. The message is one line.</summary>
public sealed record ListenFailed(Multiaddr Address, bool PortInUse, string Message);

/// <summary>Who opened the oldest connection.</summary>
public enum PeerDirection
{
    Inbound,
    Outbound,
}

/// <summary>How we came to know of a peer.</summary>
public enum PeerSource
{
    /// <summary>It dialled us, and we had not dialled it.</summary>
    Inbound,

    /// <summary>Of the bootstrap list.</summary>
    Bootstrap,

    /// <summary>By <see cref="ConnectTo"/>.</summary>
    Configured,

    /// <summary>By the signed record in a PRUNE.</summary>
    Exchange,

    /// <summary>By a lookup.</summary>
    Discovery,
}

/// <summary>What is known of a connected peer.</summary>
/// <param name="Addresses">The address of the oldest connection first, then those identify told.</param>
/// <param name="Agent">Empty until identified.</param>
/// <param name="RoundTrip">Of the last ping; null until one came back.</param>
public sealed record PeerInfo(
    PeerId Id,
    IReadOnlyList<Multiaddr> Addresses,
    PeerDirection Direction,
    IReadOnlyList<string> Protocols,
    string Agent,
    Instant ConnectedSince,
    TimeSpan? RoundTrip)
{
    public PeerSource Source { get; init; }

    /// <summary>How long it cannot be heard; null while it can.</summary>
    public TimeSpan? Silence { get; init; }

    /// <summary>Our address as the peer sees it; null until it told.</summary>
    public Multiaddr? Observed { get; init; }

    /// <summary>Where it can be dialled, as far as we know. An inbound connection comes from a passing port.</summary>
    public IEnumerable<Multiaddr> DialAddresses
        => Direction == PeerDirection.Inbound ? Addresses.Skip(1) : Addresses;

    /// <summary>The peer's own signed statement of its addresses, checked; empty while it told none.</summary>
    public ReadOnlyMemory<byte> SignedRecord { get; init; }
}

/// <summary>Ask /user/net: answered with <see cref="PeerList"/>.</summary>
public sealed record GetPeers;

/// <summary>All connected peers, ordered by id; with our own id and bound addresses.</summary>
public sealed record PeerList(IReadOnlyList<PeerInfo> Items)
{
    public PeerId Self { get; init; }

    public IReadOnlyList<Multiaddr> Listening { get; init; } = [];

    /// <summary>Connections that ended or never came up since the start, by cause.</summary>
    public IReadOnlyDictionary<string, long> Ends { get; init; } = new Dictionary<string, long>();

    /// <summary>Inbound connections that a limit refused or that did not get through the handshake, by cause.</summary>
    public IReadOnlyDictionary<string, long> Refused { get; init; } = new Dictionary<string, long>();
}

/// <summary>To /user/net: dial this address now and keep the peer connected from now on, as if it stood in the
/// bootstrap list.</summary>
public sealed record ConnectTo(Multiaddr Address);

/// <summary>To /user/net: dial a peer that somebody told us of, once; it is not dialled again when that fails or the
/// peer goes. Its addresses are tried side by side, the first that answers is taken. Sender gets
/// <see cref="DialEnded"/>.</summary>
public sealed record DialOnce(IReadOnlyList<Multiaddr> Addresses, PeerSource Source)
{
    public DialOnce(Multiaddr address, PeerSource source)
        : this([address], source)
    {
    }
}

/// <summary>Answers <see cref="DialOnce"/>.</summary>
/// <param name="Address">The first of them.</param>
/// <param name="Fault">Null when the peer is connected now.</param>
public sealed record DialEnded(Multiaddr Address, string? Fault) : IDeadLetterSuppression;

/// <summary>To /user/net: close all connections to a peer; it is dialled again only if it is a kept address.</summary>
public sealed record DisconnectFrom(PeerId Peer, string Reason);
