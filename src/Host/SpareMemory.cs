using System.Diagnostics;
using QuilActors.Crypto.Memory;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host;

/// <summary>A garbage collection policy that returns memory to the OS after startup or a burst of uploads, when the
/// runtime would keep it. During a burst it collects the older generations before they grow large.</summary>
sealed class SpareMemory : IDisposable
{
    /// <summary>The size limit for generation 1. Under writes the runtime lets it reach 100 MiB of mostly garbage, and
    /// that budget cannot be set in the program's configuration files.</summary>
    const long Gen1BytesMax = 12 << 20;

    /// <summary>Early collections of generation 2 take at most a fiftieth of the time, unless it grows by this much.
    /// Generation 1 counts as growth, since promoting it first would only raise the peak.</summary>
    const long OldGrowthBytesMax = 24 << 20, PausesApart = 50;

    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    readonly Timer _timer;
    long _allocated;
    long _kept;
    long _oldLeast, _oldNotBefore;
    long _lent;
    volatile bool _isDisposed;

    public SpareMemory()
    {
        _timer = new Timer(_ => TrimIfIdle(), null, CheckInterval, CheckInterval);
        _ = new GcSentinel(this);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer.Dispose();
    }

    /// <summary>To be called before the process starts its threads.</summary>
    internal static void LimitArenas() => NativeHeap.LimitArenas();

    /// <summary>Whether a full collection is due: the node is mostly idle, and over an eighth of its committed memory
    /// is new since the last one. It pauses the process for up to a second per GiB in use.</summary>
    /// <param name="allocated">Bytes allocated since the last check, including pooled buffers.</param>
    /// <param name="committed">Bytes that the runtime has committed.</param>
    /// <param name="kept">Bytes still committed after the last full collection.</param>
    public static bool IsDue(long allocated, long committed, long kept)
        => allocated < 1L << 30 && committed - kept > Math.Max(16 << 20, committed / 8) && committed < 2L << 30;

    /// <summary>Whether to collect generation 2 early: it has grown by a sixth and is small enough for a short
    /// pause.</summary>
    /// <param name="bytes">Its size, with the large objects.</param>
    /// <param name="least">Its minimum size since the last forced collection.</param>
    public static bool IsOldDue(long bytes, long least)
        => bytes - least > Math.Max(12 << 20, least / 6) && bytes < 256 << 20;

    static long OldBytes(GCMemoryInfo info)
        => info.GenerationInfo[2].SizeAfterBytes + info.GenerationInfo[3].SizeAfterBytes;

    void TrimIfIdle()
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
        // Skip while large buffers are being rented: the memory would be needed again at once.
        var isLending = LentBytes.Total > _lent;
        _lent = LentBytes.Total;
        var (old, gen1) = (OldBytes(last), last.GenerationInfo[1].SizeAfterBytes);
        var isDue = old + gen1 - _oldLeast > OldGrowthBytesMax
            ? IsOldDue(old + gen1, _oldLeast)
            : Stopwatch.GetTimestamp() >= _oldNotBefore && IsOldDue(old, _oldLeast);
        if (!isLending && isDue)
        {
            var start = Stopwatch.GetTimestamp();
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _oldNotBefore = start + (PausesApart * (Stopwatch.GetTimestamp() - start));
            _oldLeast = OldBytes(GC.GetGCMemoryInfo());
        }
        else if (gen1 > Gen1BytesMax)
        {
            GC.Collect(1);
        }
        _ = new GcSentinel(this);
    }

    /// <summary>An unreferenced object whose finalizer signals the next collection.</summary>
    sealed class GcSentinel(SpareMemory owner)
    {
        ~GcSentinel() => owner.OnCollected();
    }
}
