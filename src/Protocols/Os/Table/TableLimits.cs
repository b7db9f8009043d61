namespace QuilActors.Protocols.Os.Table;

/// <summary>Sizes and times of the table.</summary>
public static class TableLimits
{
    /// <summary>What one lane of a channel holds.</summary>
    public const int MessageBytesMax = 4 << 20;

    /// <summary>Of the input of one call, of its answer and of its changes, each. JSON makes up to three bytes of one.
    /// </summary>
    public const int CallBytesMax = MessageBytesMax - (64 << 10);

    /// <summary>What is sent or stored at once, unless a single thing is larger.</summary>
    public const int PartBytes = 1 << 20;

    /// <summary>Of the newest entries, kept for replicas that lag; one that lags more gets a copy of all rows.
    /// </summary>
    public const int TailBytesMax = 8 << 20;

    /// <summary>The same while a replica gets a copy and what came since.</summary>
    public const int LongTailBytesMax = 128 << 20;

    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);
    public static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(450);

    /// <summary>A follower that hears nothing for so long, and up to as long again, wants to lead.</summary>
    public static readonly TimeSpan Election = TimeSpan.FromSeconds(3);

    /// <summary>A leader that no majority answers for so long gives up.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(8);

    /// <summary>So much keeps a heartbeat waiting on a slow line or a busy machine: it is announced.</summary>
    public const int LargeBytes = 64 << 10;

    /// <summary>What the slowest line or leader that is waited for does in a second.</summary>
    public const int BytesPerSecondMin = 256 << 10;

    /// <summary>How much longer a silence may last for so many bytes.</summary>
    internal static TimeSpan TimeFor(int bytes) => TimeSpan.FromSeconds((double)bytes / BytesPerSecondMin);

    internal static List<T> OnePart<T>(IEnumerable<T> items, Func<T, int> bytesOf)
    {
        var bytes = 0;
        return [.. items.TakeWhile((item, index) => (bytes += bytesOf(item)) <= PartBytes || index == 0)];
    }
}
