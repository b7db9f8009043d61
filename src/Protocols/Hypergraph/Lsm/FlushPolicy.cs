namespace QuilActors.Protocols.Hypergraph;

/// <summary>The LSM flush policy: decides when the memtable is flushed and how long writes stall meanwhile. Compacting
/// large files takes many seconds, and everything written in that time stays in memory.</summary>
/// <param name="looseMax">The flush threshold, in bytes of ops.</param>
sealed class FlushPolicy(long looseMax)
{
    /// <summary>How far the memtable may exceed the threshold during a flush.</summary>
    public const long OverrunBytes = 32 << 20;

    /// <summary>The total stall per threshold's worth of bytes when the memtable is exactly full.</summary>
    static readonly TimeSpan StallScale = TimeSpan.FromSeconds(8);

    static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    long _unflushedBytes;
    object? _work;

    public bool IsWriting => _work is not null;

    /// <summary>Whether the memtable has reached the flush threshold.</summary>
    public bool IsFull => _unflushedBytes >= looseMax;

    public bool IsDue => IsFull && !IsWriting;

    /// <summary>Whether the disk is so slow that write stalls did not help.</summary>
    public bool IsOverrun => IsWriting && _unflushedBytes >= looseMax + OverrunBytes;

    /// <summary>Counts the bytes of ops that were applied or purged.</summary>
    public void Add(long bytes) => _unflushedBytes += bytes;

    /// <summary>Records the start of a flush.</summary>
    /// <param name="work">Identifies the flush in <see cref="TryEnd"/>.</param>
    public void Begin(object work) => (_unflushedBytes, _work) = (0, work);

    /// <returns>False if this is not the running flush, for example one from before an actor restart.</returns>
    public bool TryEnd(object work)
    {
        if (!ReferenceEquals(work, _work))
            return false;
        _work = null;
        return true;
    }

    /// <summary>The write stall: how long the next write waits after one of this size.</summary>
    public TimeSpan PauseAfter(long bytes) => !IsWriting || !IsFull ? TimeSpan.Zero
        : PauseMax * Math.Min(
            1, StallScale / PauseMax * Math.Pow((double)_unflushedBytes / looseMax, 2) * bytes / looseMax);
}
