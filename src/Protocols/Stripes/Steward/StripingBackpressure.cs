using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Stripes;

/// <summary>Decides whether new blocks wait for striping to free a member's disk. They wait before the disk is full,
/// because replication needs room to let the steward advance. Times are monotonic.</summary>
sealed class StripingBackpressure
{
    /// <summary>Longer than a steward takes to report new blocks, and shorter than an S3 client's timeout.</summary>
    public static readonly TimeSpan BlockedMax = TimeSpan.FromSeconds(30);

    /// <summary>For one batch over a slow link, and for the chain to commit its release.</summary>
    public static readonly TimeSpan StalledMax = TimeSpan.FromMinutes(5);

    const long HeadroomBytes = 32 << 20, BacklogBytes = 256 << 20;

    TimeSpan? _shortSince, _progress;
    long? _striped;

    /// <summary>A large backlog also stops short of the share of the disk at which the node is no longer ready.
    /// </summary>
    /// <param name="spare">The free bytes beyond the journal's reserve and the blocks in flight.</param>
    public static bool IsShort(long spare, (long Free, long Total) disk, StorageStatusView status)
        => spare < Math.Min(HeadroomBytes, disk.Total / 16)
            || (disk.Free < disk.Total / 16 && status.UnstripedBytes > BacklogBytes);

    /// <summary>What striping lacks; null if nothing.</summary>
    public static string? ObstacleOf(StorageStatusView status)
        => status.Work.FirstOrDefault(static work => work.Kind == StorageWorkKind.Stripe)?.WaitsFor;

    public void OnRoom() => (_shortSince, _striped) = (null, null);

    public void OnFreed(TimeSpan now) => _progress = now;

    /// <summary>For a block that lacks room.</summary>
    public bool ShouldWait(StorageStatusView status, TimeSpan now)
    {
        if (status.StripedBytes > _striped)
            _progress = now;
        (_striped, _shortSince) = (status.StripedBytes, _shortSince ?? now);
        if (status.Code is null && _progress is null)
            return false;
        var isAdvancing = ObstacleOf(status) is null
            && (status is { Steward: not null, UnstripedBytes: > 0 } || now - _progress < StalledMax);
        return now - (_progress > _shortSince ? _progress : _shortSince) < (isAdvancing ? StalledMax : BlockedMax);
    }
}
