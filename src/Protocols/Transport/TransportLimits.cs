namespace QuilActors.Protocols.Transport;

/// <summary>Bounds of one connection; units are in the names. See docs/reference/protocol.md, section 2.</summary>
static class TransportLimits
{
    /// <summary>A multistream line without its length prefix, with its newline.</summary>
    public const int MultistreamLineBytesMax = 1024;

    /// <summary>Proposals that one negotiation may make before it is closed.</summary>
    public const int MultistreamProposalsMax = 64;

    /// <summary>Noise message with its tag; the u16 in front of it is not counted.</summary>
    public const int NoiseMessageBytesMax = 65535;
    public const int NoisePlaintextBytesMax = NoiseMessageBytesMax - 16;

    /// <summary>The largest wire frame, and the minimum buffer size for <see cref="Connection.TakeOutput"/>.</summary>
    public const int WireFrameBytesMax = 2 + NoiseMessageBytesMax;

    /// <summary>Credit each stream starts with, either way; the protocol fixes it.</summary>
    public const int YamuxWindowBytes = 256 * 1024;

    /// <summary>The largest window of a stream and, below, the total growth per connection. Growing saves a fast reader
    /// a round trip every 256 KiB.</summary>
    public const int YamuxWindowBytesMax = 1024 * 1024;
    public const int YamuxExtraWindowBytesMax = 2 * 1024 * 1024;

    /// <summary>The window of a widened stream. Credit returns when half is used, and the rest covers a block.
    /// </summary>
    internal const int YamuxWideWindowBytes = 4 * 1024 * 1024;

    /// <summary>The data frame size while other streams wait. A lone stream fills the whole encrypted frame.</summary>
    public const int YamuxTurnBytes = 16 * 1024;
    public const int YamuxUnackedStreamsMax = 256;
    public const int YamuxStreamsMax = 1024;

    /// <summary>Queued replies (pongs, resets). A peer that causes more without reading is disconnected.</summary>
    public const int YamuxAnswersMax = 1024;

    /// <summary>Stream ids skipped by a peer that opens out of order.</summary>
    public const int YamuxSkippedIdsMax = 256;

    /// <summary>A stream accepts writes while less than this is unsent, so one write may exceed it.</summary>
    public const int StreamSendBufferBytes = 256 * 1024;

    public const int IdentifyBytesMax = 64 * 1024;

    public static readonly TimeSpan UpgradeDeadline = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan NegotiationDeadline = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan YamuxPingInterval = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan YamuxPingDeadline = TimeSpan.FromSeconds(30);
}
