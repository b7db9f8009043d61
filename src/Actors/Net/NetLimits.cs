namespace QuilActors.Actors.Net;

/// <summary>Bounds of the peer network. Units are in the names.</summary>
static class NetLimits
{
    /// <summary>Longest request or response.</summary>
    public const int MessageBytesMax = 8 << 20;

    public const int PeersMax = 128;
    public const int ConnectionsPerPeerMax = 4;

    /// <summary>Our requests in flight to one peer. A connection allows 256 unacknowledged streams, and ping, identify
    /// and channels need some of them.</summary>
    public const int RequestsPerPeerMax = 224;

    /// <summary>A peer's requests that wait for our answer.</summary>
    public const int InboundRequestsPerPeerMax = 256;

    /// <summary>The total size of our requests in flight to one peer, which bounds the memory spent on a peer that
    /// stops reading. Less than <see cref="InboundBytesPerPeerMax"/>.</summary>
    public const int RequestBytesPerPeerMax = 24 << 20;

    /// <summary>Requests with a block leave the rest to quorum reads and appends.</summary>
    internal const int BlockBytesPerPeerMax = RequestBytesPerPeerMax - (2 << 20);

    public const int ProtocolsMax = 128;
    public const int KeptAddressesMax = 256;

    /// <summary>Lanes of one channel.</summary>
    public const int ControlLaneBytesMax = 1 << 20;
    public const int OwnLaneBytesMax = 4 << 20;
    public const int ForwardLaneBytesMax = 4 << 20;

    public const int PingStreamsPerPeerMax = 2;
    public const int InboundChannelsPerPeerMax = 8;

    /// <summary>Channels of ours to one peer, open or opening.</summary>
    public const int OutboundChannelsPerPeerMax = 8;

    /// <summary>Unfinished requests of one peer held in memory, all together.</summary>
    public const int InboundBytesPerPeerMax = 32 << 20;

    public const int DialsAtOnceMax = 16;

    /// <summary>One-off dials to advertised peers: the most that are pending and, below, in flight.</summary>
    public const int OnceDialsMax = 128;
    public const int OnceDialsAtOnceMax = 8;

    /// <summary>Failed advertised addresses whose backoff is remembered.</summary>
    public const int FailedAddressesMax = 1024;

    /// <summary>The head start of a peer's best address before the next is dialled in parallel.</summary>
    public static readonly TimeSpan DialHeadStart = TimeSpan.FromMilliseconds(250);

    /// <summary>How soon an older connection must respond after its peer connects from another process.</summary>
    public static readonly TimeSpan DoubtedSpeakWithin = TimeSpan.FromSeconds(2);

    /// <summary>The time between checks that two nodes still share a key.</summary>
    public static readonly TimeSpan TwinsInterval = TimeSpan.FromSeconds(60);

    /// <summary>A node with our key counts as gone if it is not seen for this long.</summary>
    public static readonly TimeSpan TwinGoneAfter = TimeSpan.FromMinutes(3);

    /// <summary>The time between polls of the machine's addresses.</summary>
    public static readonly TimeSpan InterfacesInterval = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan ResponseDeadline = TimeSpan.FromSeconds(60);

    /// <summary>These pings only measure the round trip; the multiplexer has its own keep-alive.</summary>
    public static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(60);

    /// <summary>A connection that lasts this long resets the redial backoff.</summary>
    public static readonly TimeSpan RedialSettled = TimeSpan.FromSeconds(10);

    /// <summary>The time between attempts to bind a listener.</summary>
    public static readonly TimeSpan RelistenInterval = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan RedialMin = TimeSpan.FromMilliseconds(200);
    public static readonly TimeSpan RedialMax = TimeSpan.FromSeconds(30);

    /// <summary>The backoff cap for an unresponsive peer until its connections time out, within a minute.</summary>
    public static readonly TimeSpan RedialSilentMax = TimeSpan.FromSeconds(1);
}
