using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Transport;

/// <summary>Bounds of a block link; units are in the names. See docs/reference/protocol.md.</summary>
static class BlockLinkLimits
{
    /// <summary>Names both the request that arranges a link and, in multistream-select, its connection.</summary>
    public const string ProtocolId = "/quilactors/blocks/1";

    /// <summary>The most bytes of a message in one record. A short message waits for at most one such record.</summary>
    public const int PartBytesMax = 252 << 10;

    /// <summary>The longest record, and the minimum buffer size for <see cref="BlockLinkWriter.TakeRecord"/>.</summary>
    public const int RecordBytesMax = BlockHeader.SealedBytes + PartBytesMax + BlockLinkCipher.TagBytes;

    public const int MessageBytesMax = 4 << 20;

    /// <summary>Requests under way on one link. Further ones take streams.</summary>
    public const int RequestsMax = 32;

    /// <summary>Unsent messages and, below, their size. Only a peer that asks without reading reaches them.</summary>
    public const int QueuedMax = 8 * RequestsMax;
    public const int QueuedBytesMax = 96 << 20;

    /// <summary>Ticks without a byte from the peer, which sends a keep-alive at each of its own.</summary>
    public const int SilentTicksMax = 4;

    /// <summary>Ticks without a whole record, including the first. Bytes that trickle in prove nothing.</summary>
    public const int RecordTicksMax = 8;

    /// <summary>Ticks without a request, after which a link is closed.</summary>
    public const int IdleTicksMax = 30;

    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>The pauses after a link has failed.</summary>
    public static readonly ExponentialBackoff Retries = new(TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(5));
}
