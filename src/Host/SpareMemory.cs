using QuilActors.Crypto.Memory;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host;

/// <summary>Gives back to the machine what a start or a burst of uploads has left. The runtime would keep it for a next
/// burst, which may never come. During a burst it has the older generations collected before they grow large.
/// </summary>
public sealed class SpareMemory : IDisposable
{
    /// <summary>The runtime lets it reach 100 MiB while writes come in, nearly all of it garbage, and its limit cannot
    /// be set in the program's own files.</summary>
    const long MiddleBytesMax = 12 << 20;

    static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(30);

    readonly Timer _timer;
    long _allocated;
    long _kept;
    long _oldLeast;
    long _lent;
    volatile bool _isDisposed;

    public SpareMemory()
    {
        _timer = new Timer(_ => Look(), null, LookEvery, LookEvery);
        _ = new Bait(this);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer.Dispose();
    }

    /// <summary>Whether it is time to look through all memory, which stops the process for up to a second per GiB in
    /// use: the node does little, and an eighth of what it has has come since the last time.</summary>
    /// <param name="allocated">Bytes since the last look, with memory that was lent.</param>
    /// <param name="committed">Bytes that the runtime has of the machine.</param>
    /// <param name="kept">What was left of them after the last time.</param>
    public static bool IsDue(long allocated, long committed, long kept)
        => allocated < 1L << 30 && committed - kept > Math.Max(16 << 20, committed / 8) && committed < 2L << 30;

    /// <summary>Whether the oldest generation is collected now, before the runtime would: it has grown by a quarter,
    /// and is small enough for a short stop.</summary>
    /// <param name="bytes">Its size, with the large objects.</param>
    /// <param name="least">The least since it was last collected here.</param>
    public static bool IsOldDue(long bytes, long least)
        => bytes - least > Math.Max(12 << 20, least / 4) && bytes < 256 << 20;

    static long OldBytes(GCMemoryInfo info)
        => info.GenerationInfo[2].SizeAfterBytes + info.GenerationInfo[3].SizeAfterBytes;

    void Look()
    {
        var allocated = GC.GetTotalAllocatedBytes() + LentBytes.Total;
        if (IsDue(allocated - _allocated, GC.GetGCMemoryInfo().TotalCommittedBytes, _kept))
        {
            LentBytes.Forget();
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _kept = GC.GetGCMemoryInfo().TotalCommittedBytes;
        }
        NativeHeap.Trim();
        _allocated = allocated;
    }

    void OnCollected()
    {
        if (_isDisposed)
            return;
        var last = GC.GetGCMemoryInfo();
        _oldLeast = Math.Min(_oldLeast, OldBytes(last));
        // Large blocks would need the memory again at once.
        var isLending = LentBytes.Total > _lent;
        _lent = LentBytes.Total;
        if (!isLending && IsOldDue(OldBytes(last), _oldLeast))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _oldLeast = OldBytes(GC.GetGCMemoryInfo());
        }
        else if (last.GenerationInfo[1].SizeAfterBytes > MiddleBytesMax)
        {
            GC.Collect(1);
        }
        _ = new Bait(this);
    }

    /// <summary>Garbage from its birth, so it hears of the next collection.</summary>
    sealed class Bait(SpareMemory owner)
    {
        ~Bait() => owner.OnCollected();
    }
}
