namespace QuilActors.Protocols.Services.Apps;

/// <summary>The stored size of a history's snapshots and log, including those that make up the newest state.</summary>
readonly record struct HistorySize(long Bytes, long Limit)
{
    const long LimitMin = 1 << 30;
    const int LimitFactor = 5, DiskShareMin = 100;

    /// <summary>The default limit follows the largest state, so that deleting data by mistake does not expire its
    /// history.</summary>
    public static HistorySize Of(DatabaseRow database, IReadOnlyList<SnapshotRow> snapshots, AppManifest? app)
    {
        var largest = Math.Max(database.Head.Image.Bytes, snapshots.Max(static one => one.Position.Image.Bytes));
        // A stored count may have been reset after that snapshot.
        var log = Math.Max(0, database.LogBytes - snapshots[0].LogBytes);
        var limit = LimitOf(app, largest);
        var bytes = snapshots[0].EarlierBytes + log + snapshots.Sum(static one => one.OwnBytes);
        // A restored state can name objects that the oldest snapshot no longer does.
        return new(Math.Max(bytes, snapshots.Max(static one => one.OwnBytes + one.EarlierBytes)), limit);
    }

    public static long LimitOf(AppManifest? app, long dataBytes)
        => app?.Limits.HistoryBytes ?? Math.Max(LimitMin, LimitFactor * dataBytes);

    /// <summary>Lowers the limit until each disk has its headroom, and room for the next snapshot, once its caches
    /// are gone. A history may always take a hundredth of the disk, since deleting less would not help.</summary>
    /// <param name="expiredBytes">What the disks will regain soon.</param>
    public HistorySize Within(
        IEnumerable<MemberDisk> disks, DatabaseRow database, long expiredBytes, SnapshotRow? newest = null)
    {
        var (limit, next) = (Limit, newest?.WorkingBytes ?? database.Head.Image.Bytes);
        foreach (var disk in disks)
        {
            var surplus = disk.SpareBytes + disk.CacheBytes + expiredBytes - disk.WantedFor(next);
            var least = Math.Max(DatabaseLimits.ReplayCostMin, disk.TotalBytes / DiskShareMin);
            limit = Math.Min(limit, Math.Max(least, Bytes + surplus));
        }
        return this with { Limit = limit };
    }
}
