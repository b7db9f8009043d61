using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Net;

/// <summary>The settings of the peer network.</summary>
sealed record NetSettings
{
    /// <summary>Where to listen; loopback and a free port unless set.</summary>
    public IReadOnlyList<Multiaddr> Listen { get; init; } = [new Multiaddr(HostKind.Ip4, "127.0.0.1", 0)];

    /// <summary>The addresses to advertise. If empty, the listen addresses and observed addresses are used.</summary>
    public IReadOnlyList<Multiaddr> Announce { get; init; } = [];

    /// <summary>Peers to keep connected, with or without /p2p/.</summary>
    public IReadOnlyList<Multiaddr> Bootstrap { get; init; } = [];

    public string Agent { get; init; } = "quilactors/0.1";

    public int PeersMax { get; init; } = NetLimits.PeersMax;

    /// <summary>A peer that sends nothing for this long counts as unresponsive.</summary>
    public TimeSpan SilentAfter { get; init; } = FailureDetector.LimitOf(TimeSpan.FromSeconds(1));

    /// <summary>How records of addresses are signed and checked.</summary>
    public SignatureScheme Signatures { get; init; } = SignatureScheme.Ed25519;

    /// <summary>Whether this node asks its peers to treat it as one of their <see cref="Visitors"/>.</summary>
    internal bool IsVisitor { get; init; }

    /// <summary>Whether a protocol may be used with a peer. It is asked for every message, from any thread.</summary>
    internal Func<PeerId, string, bool> Allows { get; init; } = static (_, _) => true;

    /// <summary>The level that a peer must announce before it gets the members' protocols.</summary>
    internal int MemberLevel { get; init; } = ChainLevel.Initial;

    /// <summary>Null unless this node is a member.</summary>
    internal BlockLinkSettings? BlockLinks { get; init; }

    public DiscoverySettings Discovery { get; init; } = new();
}
