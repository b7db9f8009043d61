namespace QuilActors.Actors.Net;

/// <summary>Whether a node takes part in finding peers.</summary>
enum DiscoveryMode
{
    Off,

    /// <summary>Asks others.</summary>
    Client,

    /// <summary>Asks others and answers them.</summary>
    Server,
}

/// <summary>How a node finds peers by Kademlia.</summary>
sealed record DiscoverySettings
{
    public DiscoveryMode Mode { get; init; }

    /// <summary>Only nodes of one network share it.</summary>
    public string ProtocolId { get; init; } = PeerProtocols.Discovery.Id;

    /// <summary>Discovered peers are dialled while there are fewer than this.</summary>
    public int PeersWanted { get; init; } = 16;

    /// <summary>The time between lookups.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(30);
}
