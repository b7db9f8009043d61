using Akka.Event;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Net;

/// <summary>On the event stream: the first connection to a peer is up.</summary>
sealed record PeerConnected(PeerId Peer);

/// <summary>On the event stream: the last connection to a peer is gone. No <see cref="PeerList"/> that comes later has
/// it, until it connects again.</summary>
sealed record PeerDisconnected(PeerId Peer);

/// <summary>On the event stream: new streams to a peer go over another connection now, although the peer was never
/// disconnected. That happens when it restarts before its old connection has timed out.</summary>
sealed record PeerReconnected(PeerId Peer);

/// <summary>On the event stream: nothing comes from a connected peer, not even the answer to a ping. Its connection
/// times out much later.</summary>
sealed record PeerSilent(PeerId Peer);

/// <summary>On the event stream: an unresponsive peer responds again.</summary>
sealed record PeerHeard(PeerId Peer);

/// <summary>On the event stream: identify, or an identify push, reported the peer's protocols.</summary>
sealed record PeerIdentified(PeerId Peer, string Agent, IReadOnlyList<string> Protocols);

/// <summary>On the event stream: our listener is bound; the port is the real one, with our /p2p/ id.</summary>
sealed record Listening(Multiaddr Address);

/// <summary>On the event stream: a listener cannot be bound; it is tried again. The message is one line.</summary>
sealed record ListenFailed(Multiaddr Address, bool PortInUse, string Message);

/// <summary>Who opened the oldest connection.</summary>
enum PeerDirection
{
    Inbound,
    Outbound,
}

/// <summary>How we came to know of a peer.</summary>
enum PeerSource
{
    /// <summary>It dialled us, and we had not dialled it.</summary>
    Inbound,

    /// <summary>From the bootstrap list.</summary>
    Bootstrap,

    /// <summary>By <see cref="ConnectTo"/>.</summary>
    Configured,

    /// <summary>By the signed record in a PRUNE.</summary>
    Exchange,

    /// <summary>By a lookup.</summary>
    Discovery,
}

/// <summary>What is known of a connected peer.</summary>
/// <param name="Addresses">The address of the oldest connection, then those from identify.</param>
/// <param name="Agent">Empty until identified.</param>
/// <param name="RoundTrip">Of the last ping; null until one came back.</param>
sealed record PeerInfo(
    PeerId Id,
    IReadOnlyList<Multiaddr> Addresses,
    PeerDirection Direction,
    IReadOnlyList<string> Protocols,
    string Agent,
    Instant ConnectedSince,
    TimeSpan? RoundTrip)
{
    public PeerSource Source { get; init; }

    /// <summary>How long the peer has been unresponsive; null if it responds.</summary>
    public TimeSpan? Silence { get; init; }

    /// <summary>Our address as the peer sees it; null until reported.</summary>
    public Multiaddr? Observed { get; init; }

    /// <summary>The known dialable addresses, without an inbound connection's ephemeral one.</summary>
    public IEnumerable<Multiaddr> DialAddresses
        => Direction == PeerDirection.Inbound ? Addresses.Skip(1) : Addresses;

    /// <summary>The peer's verified signed record of its addresses; empty until it sends one.</summary>
    public ReadOnlyMemory<byte> SignedRecord { get; init; }
}

/// <summary>Ask /user/net: answered with <see cref="PeerList"/>.</summary>
sealed record GetPeers;

/// <summary>All connected peers, ordered by id; with our own id and bound addresses.</summary>
sealed record PeerList(IReadOnlyList<PeerInfo> Items)
{
    public PeerId Self { get; init; }

    public IReadOnlyList<Multiaddr> Listening { get; init; } = [];

    /// <summary>The addresses at which others can dial this node, with its peer id.</summary>
    internal IReadOnlyList<Multiaddr> Advertised { get; init; } = [];

    /// <summary>Connections that ended or never came up since the start, by cause.</summary>
    public IReadOnlyDictionary<string, long> Ends { get; init; } = new Dictionary<string, long>();

    /// <summary>Inbound connections that a limit refused or that did not get through the handshake, by cause.</summary>
    public IReadOnlyDictionary<string, long> Refused { get; init; } = new Dictionary<string, long>();
}

/// <summary>To /user/net: dial this address now and keep the peer connected, like a bootstrap peer.</summary>
sealed record ConnectTo(Multiaddr Address);

/// <summary>To /user/net: dial an advertised peer once, with no redial after a failure or disconnect. Its addresses are
/// tried in parallel and the first to answer wins. Sender gets <see cref="DialEnded"/>.</summary>
sealed record DialOnce(IReadOnlyList<Multiaddr> Addresses, PeerSource Source)
{
    public DialOnce(Multiaddr address, PeerSource source)
        : this([address], source)
    {
    }

    /// <summary>The longest time for which a failure makes further requests for these addresses fail.</summary>
    internal TimeSpan BackoffMax { get; init; } = NetLimits.RedialMax;
}

/// <summary>Answers <see cref="DialOnce"/>.</summary>
/// <param name="Address">The first address of the request.</param>
/// <param name="Fault">Null when the peer is connected now.</param>
sealed record DialEnded(Multiaddr Address, string? Fault) : IDeadLetterSuppression;

/// <summary>To /user/net: close all connections to a peer; it is dialled again only if it is a kept address.</summary>
sealed record DisconnectFrom(PeerId Peer, string Reason);
