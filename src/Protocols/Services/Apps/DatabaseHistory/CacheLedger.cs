using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

enum CacheKind
{
    /// <summary>The extents of a volume whose app runs on this member.</summary>
    Busy,

    /// <summary>What nothing reads at present, such as the extents of a standby, or unused archives.</summary>
    Idle,

    /// <summary>At most this much will turn out to be cache, once it is indexed or measured.</summary>
    Unknown,

    /// <summary>At most this much was replaced by restores, and goes once its objects have been read.</summary>
    SetAside,
}

/// <param name="Owner">With the kind, it identifies the part from one measurement to the next.</param>
readonly record struct CachePart(string Owner, CacheKind Kind, long Bytes)
{
    /// <summary>Stands for a size that has not been measured.</summary>
    public const long UnmeasuredBytes = 1L << 40;

    /// <param name="usage">Null if the copy has not been loaded.</param>
    /// <param name="volumeBytes">The size of all its files.</param>
    public static CachePart[] OfVolume(string owner, ExtentUsage? usage, long volumeBytes, bool isBusy)
        => usage is not { } known ? [new(owner, CacheKind.Unknown, UnmeasuredBytes)] :
        [
            new(owner, isBusy ? CacheKind.Busy : CacheKind.Idle, known.CachedBytes),
            new(owner, CacheKind.Unknown, known.DirtyBytes),
            new(owner, CacheKind.SetAside, known.SetAsideCopies * volumeBytes),
        ];
}

/// <summary>What the histories on a member's disk demand of its caches. The default value demands nothing.</summary>
/// <param name="WantedBytes">The spare space below which a history would expire early.</param>
/// <param name="BusyBytes">The size of all busy caches.</param>
/// <param name="FloorBytes">What each of those may keep, so that its busiest files are not fetched for every read.
/// </param>
sealed record CacheDemand(long WantedBytes = long.MinValue, long BusyBytes = 0, long FloorBytes = 0)
{
    /// <summary>Caches give this much more, so that they do not shrink in tiny steps.</summary>
    const long MarginBytes = 16 << 20;

    /// <summary>How much all caches together should give up.</summary>
    public long LackAt(long spareBytes) => spareBytes < WantedBytes ? WantedBytes - spareBytes + MarginBytes : 0;

    /// <summary>An idle cache gives all that is lacking, and a busy one its share.</summary>
    /// <param name="dirtyBytes">Content that may be cache. No floor spares it the indexing that tells.</param>
    public long ExcessOf(long cachedBytes, long dirtyBytes, bool isBusy, long spareBytes)
    {
        var (bytes, lack) = (cachedBytes + dirtyBytes, LackAt(spareBytes));
        if (!isBusy || bytes == 0)
            return Math.Min(bytes, lack);
        var share = (long)Math.Ceiling((double)bytes / Math.Max(bytes, BusyBytes) * lack);
        return Math.Min(share, Math.Max(0, cachedBytes - FloorBytes) + dirtyBytes);
    }
}

/// <summary>Counts the caches on a member's disk as space that histories may have. A part that does not shrink while
/// the disk is short stops counting, so that it cannot keep the disk full. Times are monotonic.</summary>
sealed class CacheLedger
{
    Dictionary<(string Owner, CacheKind Kind), Progress> _asked = [];

    /// <summary>How long a part counts without shrinking. Indexing begins within seconds, whereas an eviction may have
    /// to wait for a member, and content that was set aside goes only at once.</summary>
    public static TimeSpan PatienceWith(CacheKind kind) => TimeSpan.FromMinutes(kind switch
    {
        CacheKind.Unknown => 1,
        CacheKind.SetAside => 10,
        _ => 5,
    });

    /// <param name="snapshotBytes">The size of the largest snapshot that a history will store next.</param>
    /// <returns>The demand, and <see cref="MemberDisk.CacheBytes"/>.</returns>
    public (CacheDemand Demand, long CacheBytes) Measure(
        MemberDisk disk, long snapshotBytes, IEnumerable<CachePart> all, TimeSpan now)
    {
        var (parts, wanted) = (all.Where(static one => one.Bytes != 0).ToList(), disk.WantedFor(snapshotBytes));
        Invariant.Require(parts.TrueForAll(static one => one.Bytes > 0), "a cache has a size");
        var floor = disk.BusyCacheBytes / Math.Max(1, parts.Count(IsBusy));
        var isShort = disk.SpareBytes < wanted;
        _asked = parts.Where(one => isShort && !(IsBusy(one) && one.Bytes <= floor))
            .ToDictionary(static one => (one.Owner, one.Kind), one => ProgressOf(one, now));
        var counted = parts.FindAll(one => _asked.TryGetValue((one.Owner, one.Kind), out var progress)
            ? now - progress.At < PatienceWith(one.Kind) : one.Kind is CacheKind.Busy or CacheKind.Idle);
        return (new(wanted, counted.Where(IsBusy).Sum(static one => one.Bytes), floor),
            counted.Sum(static one => one.Bytes));
    }

    static bool IsBusy(CachePart part) => part.Kind == CacheKind.Busy;

    /// <summary>A cache may fill again between evictions. The dirty content of a database also rises and falls, but
    /// stays, so only a new minimum counts for it.</summary>
    Progress ProgressOf(CachePart part, TimeSpan now)
        => !_asked.TryGetValue((part.Owner, part.Kind), out var last) || part.Bytes < last.Bytes ? new(part.Bytes, now)
            : part.Kind is CacheKind.Busy or CacheKind.Idle ? last with { Bytes = part.Bytes } : last;

    readonly record struct Progress(long Bytes, TimeSpan At);
}
