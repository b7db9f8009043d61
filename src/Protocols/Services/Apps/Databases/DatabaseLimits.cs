using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

static class DatabaseLimits
{
    /// <summary>For a database, and for the pages in its write-ahead log.</summary>
    public const long BytesMax = 2L << 30;

    /// <summary>The pages in one <see cref="PageChunk"/>, before compression.</summary>
    public const int ChunkBytes = 4 << 20;

    /// <summary>A larger chunk is stored as an object instead of in its batch's row.</summary>
    public const int InlineBytesMax = TableLimits.LargeBytes;

    /// <summary>Batch rows move into a segment at this size, or after <see cref="SegmentAge"/>.</summary>
    public const int SegmentBytes = 4 << 20;

    public const int ObjectBytesMax = 8 << 20;

    /// <summary>The batch rows of all databases, and of one.</summary>
    public const long RowBytesMax = 128 << 20, OwnRowBytesMax = 32 << 20;

    /// <summary>Fetching an object counts like replaying this many bytes of pages.</summary>
    public const int ObjectCost = 256 << 10;

    /// <summary>A log that is cheaper to replay gets a snapshot only after <see cref="SnapshotAge"/>.</summary>
    public const long ReplayCostMin = 32 << 20;

    public static readonly TimeSpan SegmentAge = TimeSpan.FromMinutes(1), SnapshotAge = TimeSpan.FromDays(7);

    /// <summary>How often a primary looks for commits that no output waits for.</summary>
    public static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    /// <summary>How often a primary asks for the size of its history, and whether that is damaged.</summary>
    public static readonly TimeSpan HistoryPoll = TimeSpan.FromSeconds(10);

    /// <summary>A primary gives up after waiting this long for the network without any progress.</summary>
    public static readonly TimeSpan StallMax = TimeSpan.FromSeconds(15);

    /// <summary>The same while its app is running, which a short loss of the majority then only pauses.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);

    public static bool IsPageSize(long bytes) => bytes is >= 512 and <= 65_536 && long.IsPow2(bytes);

    /// <returns>Null below 80% of the limit.</returns>
    public static string? SizeWarning(long bytes, long walBytes, long limit)
        => bytes >= limit * 0.8 ? $"the database has {bytes >> 20} of at most {limit >> 20} MiB; delete rows and VACUUM"
            : walBytes < limit * 0.8 ? null
            : $"the write-ahead log has {walBytes >> 20} of at most {limit >> 20} MiB; end long read transactions";
}
