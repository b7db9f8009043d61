namespace QuilActors.Protocols.Raft;

/// <summary>Size limits and Raft timeouts of the service table.</summary>
static class TableLimits
{
    /// <summary>The capacity of one lane of a peer channel.</summary>
    public const int MessageBytesMax = 4 << 20;

    /// <summary>The limit for each of a call's input, response and changes. JSON escaping can triple the
    /// size.</summary>
    public const int CallBytesMax = MessageBytesMax - (64 << 10);

    /// <summary>The size of a chunk that is sent or stored at once, unless a single item is larger.</summary>
    public const int PartBytes = 1 << 20;

    /// <summary>The size of the log tail that is kept in memory for lagging followers.</summary>
    public const int TailBytesMax = 8 << 20;

    /// <summary>The least size to which the tail may grow while a follower is catching up from a snapshot.</summary>
    public const int LongTailBytesMax = 128 << 20;

    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);
    public static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(450);

    /// <summary>The minimum election timeout; the actual one is random, up to twice as long.</summary>
    public static readonly TimeSpan Election = TimeSpan.FromSeconds(3);

    /// <summary>A leader steps down if no majority has responded for this long (CheckQuorum).</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(8);

    /// <summary>Payloads from this size on are announced, since they can delay heartbeats on a slow connection or a
    /// busy machine.</summary>
    public const int LargeBytes = 64 << 10;

    /// <summary>The lowest throughput of a connection or leader that the timeouts allow for.</summary>
    public const int BytesPerSecondMin = 256 << 10;

    /// <summary>How much a timeout is extended for a payload of this size.</summary>
    internal static TimeSpan TimeFor(int bytes) => TimeSpan.FromSeconds((double)bytes / BytesPerSecondMin);

    internal static List<T> OnePart<T>(IEnumerable<T> items, Func<T, int> bytesOf)
    {
        var bytes = 0;
        return [.. items.TakeWhile((item, index) => (bytes += bytesOf(item)) <= PartBytes || index == 0)];
    }
}
