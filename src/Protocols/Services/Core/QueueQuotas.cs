namespace QuilActors.Protocols.Services;

/// <summary>Limits on the size of waiting messages: in all queues, in one queue, and from one user or role.</summary>
sealed record QueueQuotas(long Total = QueueQuotas.BytesMax, long Queue = 4L << 30, long User = 8L << 30)
{
    /// <summary>More would overflow the number of rows.</summary>
    public const long BytesMax = 256L << 30;

    /// <summary>This much fits into the reserve of a disk that uploads have filled.</summary>
    const long DiskShareMin = 16 << 20;

    public static QueueQuotas Default { get; } = new();

    /// <summary>The limits in force. A backlog takes its size twice, in the journal and in pages, and up to twice more
    /// until the journal is compacted. No single queue or user can take all of the total.</summary>
    /// <param name="spareBytes">The free disk space beyond the reserve; null if it is unknown.</param>
    public QueueQuotas On(long? spareBytes, long backlog)
    {
        var total = spareBytes is { } spare
            ? Math.Min(Total, Math.Max(DiskShareMin, (spare + (2 * backlog)) / 4)) : Total;
        return new(total, Math.Min(Queue, total / 2), Math.Min(User, total / 4 * 3));
    }
}
