namespace QuilActors.Protocols.Files;

/// <summary>The uses of a disk, in the order in which they are refused as it fills. The journal is never refused, since
/// deleting needs it.</summary>
enum DiskUse
{
    /// <summary>The pieces that a member stores as a holder, which other holders can take. Private spaces stop growing
    /// at the same point.</summary>
    Pieces,

    /// <summary>Uploads, imports, backups, queues, graphs, and the growth of an app's database or files.</summary>
    NewData,

    /// <summary>Blocks that a lagging replica needs before it can apply later writes, including deletions.</summary>
    CatchUp,

    /// <summary>A working copy of what is already stored: to start an app, or to export or restore its data.</summary>
    ExistingData,

    /// <summary>Indexes and replicated names, without which nothing can be listed or deleted.</summary>
    Metadata,
}

/// <summary>How much of a disk each use leaves to the more important ones. Apply it to the disk that is written to.
/// </summary>
static class DiskPolicy
{
    /// <summary>What new data leaves free. The journal's write-ahead log grows to 16 MiB (64 under load) before a
    /// checkpoint copies it, which needs that space again.</summary>
    public const long ReserveBytes = 128 << 20;

    /// <summary>An app may use this much even if another program has taken the reserve.</summary>
    public const long SmallAppBytes = 16 << 20;

    /// <summary>With less space for new data, copies of volumes cache nothing.</summary>
    public const long CacheFloorBytes = 64 << 20;

    /// <summary>With less room, ordinary writes fail.</summary>
    public const long ExhaustedBytes = 1 << 20;

    /// <summary>The bytes that a use must leave free on a disk of this size.</summary>
    public static long ReserveOf(DiskUse use, long diskBytes)
    {
        var reserve = Math.Min(ReserveBytes, diskBytes / 4);
        return use switch
        {
            DiskUse.Pieces => Math.Min(8 * ReserveBytes, diskBytes / 2),
            DiskUse.NewData => reserve,
            DiskUse.CatchUp => reserve * 7 / 8,
            DiskUse.ExistingData => reserve / 2,
            _ => reserve * 3 / 8,
        };
    }

    /// <summary>The bytes that a use may still take; negative if the disk is past its limit.</summary>
    public static long SpareBytes(DiskUse use, (long Free, long Total) disk)
    {
        var spare = disk.Free - ReserveOf(use, disk.Total);
        return use == DiskUse.ExistingData ? Math.Max(spare, Math.Min(SmallAppBytes, disk.Free / 2)) : spare;
    }

    /// <summary>What uploads leave to the deployed apps, beyond the reserve for new data.</summary>
    public static long RoomForApps(long footprintBytes, long diskBytes) => Math.Min(footprintBytes, diskBytes / 4);

    /// <summary>What histories leave beyond that reserve: enough to refuse no upload, and to cause no warning.
    /// </summary>
    public static long HeadroomOf(long footprintBytes, long diskBytes)
        => Math.Max(RoomForApps(footprintBytes, diskBytes) + (diskBytes / 20), diskBytes / 10);

    /// <summary>How much of its cache a copy of a volume should give up. It aims at a quarter of free disk, but
    /// may keep about as much as is free, so that busy files stay cached.</summary>
    /// <param name="spareBytes">What new data may still take.</param>
    public static long ExcessCache(long cachedBytes, long spareBytes, long diskBytes)
    {
        var lacking = Math.Max(diskBytes / 4, CacheFloorBytes) - spareBytes;
        return lacking <= 0 ? 0
            : Math.Clamp(Math.Min(lacking, (cachedBytes + (2 * CacheFloorBytes) - spareBytes) / 2), 0, cachedBytes);
    }

    /// <summary>Whether an app's own writes fail, so that the node never sees them.</summary>
    public static bool IsExhausted((long Free, long Total) disk) => disk.Free < ExhaustedBytes;
}
