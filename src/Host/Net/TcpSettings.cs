using System.Buffers;

namespace QuilActors.Host.Net;

/// <summary>Bounds of the TCP transport; docs/reference/protocol.md, section 2, has those of a connection.</summary>
sealed record TcpSettings
{
    /// <summary>Inbound connections that are not upgraded yet; beyond this, one is evicted or refused.</summary>
    public int PendingHandshakesMax { get; init; } = 32;

    /// <summary>The same limit per non-loopback IPv4 address or IPv6 /64.</summary>
    public int PendingPerAddressMax { get; init; } = 8;

    /// <summary>The grace period before a pending handshake can be evicted.</summary>
    public TimeSpan HandshakeYieldsAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>From one address that is not loopback, or from one /64 of IPv6.</summary>
    public int InboundPerSecondMax { get; init; } = 20;

    /// <summary>The timeout of a dial's TCP connect, including name resolution.</summary>
    public TimeSpan ConnectDeadline { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The head start of each resolved address before the next is tried in parallel.</summary>
    public TimeSpan HeadStart { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a closed connection may take to flush its output.</summary>
    public TimeSpan DrainDeadline { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Injected faults, for test networks.</summary>
    public LinkFaults Faults { get; init; } = new();

    /// <summary>The pool of send and receive buffers. An idle connection holds none.</summary>
    internal MemoryPool<byte> Buffers { get; init; } = ConnectionBuffers.Instance;
}
