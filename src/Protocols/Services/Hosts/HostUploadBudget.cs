using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>What members have stored of one history for hosts. Sizes are sums of <see cref="HostUploadBudget.CostOf"/>.
/// </summary>
/// <param name="Bytes">The last count of its objects, and all that was admitted since.</param>
/// <param name="Unclaimed">What was uploaded, and no batch or snapshot has named yet.</param>
/// <param name="CountedAt">When the last count began or ended, in milliseconds since 1970.</param>
sealed record UploadRow(long Bytes, long Unclaimed, long CountedAt, bool IsCounting);

/// <summary>Limits a hosted history by the bytes that members have seen, since a host chooses the sizes in its rows.
/// Deletions are not tracked: when the sum reaches the limit, a member lists the objects and corrects it.</summary>
sealed class HostUploadBudget(TableTransaction tx, HostRole role, DatabaseRow database)
{
    /// <summary>Each object also takes a place in the members' indexes.</summary>
    const int ObjectOverhead = 16 << 10;

    const int UnprovedBytesMax = 64 << 20, CompressionMax = 4;

    const int CountWaitMs = 10_000, CountPauseMs = 30_000;

    /// <summary>Twice the limit of the history, if its data were as large as it may be.</summary>
    public long BytesMax
    {
        get
        {
            var data = Math.Max(DataBytesMax, database.Head.Image.Bytes);
            // The newest snapshot and its log never expire, however low the limit is.
            return 2 * Math.Clamp(Manifests().Max(one => HistorySize.LimitOf(one, data)), 2 * data, long.MaxValue / 4);
        }
    }

    long DataBytesMax => Manifests().Max(one => database.Head.Image.IsVolume || one.Process?.HasVolumes == true
        ? VolumeRules.LimitOf(one) : DatabaseLimits.BytesMax);

    UploadRow Row
    {
        get => tx.Get<UploadRow>(DatabaseRows.UploadsKey(database.Id)) ?? new(0, 0, 0, IsCounting: false);
        set => tx.Put(DatabaseRows.UploadsKey(database.Id), value);
    }

    public static long CostOf(long objectBytes) => objectBytes + ObjectOverhead;

    /// <summary>What members have really stored for an app of a pool. The newest snapshot counts too, since it may
    /// be from before the app's move.</summary>
    public static long ReceivedBytesOf(TableTransaction tx, string app)
        => DatabaseRows.Find(tx, app) is not { } found ? 0
            : (tx.Get<UploadRow>(DatabaseRows.UploadsKey(found.Id))?.Bytes ?? 0)
                + (DatabaseRows.SnapshotFor(tx, found.Id, new())?.OwnBytes ?? 0);

    /// <summary>Members keep room for an app's data, so a host's claim counts only as far as uploads bear it out.
    /// </summary>
    public static long WorkingBytesOf(TableTransaction tx, string app) => Math.Min(
        DatabaseRows.WorkingBytesOf(tx, app), UnprovedBytesMax + (CompressionMax * ReceivedBytesOf(tx, app)));

    /// <summary>Whether the data can have this size. A volume may be larger than a limit that was lowered.</summary>
    public bool Allows(DatabaseImage image)
    {
        if (image is { PageCount: < 0 } or { Files: < 0 or > 2 * VolumeState.FilesMax })
            return false;
        if (!image.IsVolume)
            return DatabaseLimits.IsPageSize(image.PageSize) && image.Bytes <= DatabaseLimits.BytesMax;
        // The first test spares most rounds the manifests, which a stack makes large.
        return image.PageSize == VolumeState.BlockBytes
            && (image.Bytes <= Math.Max(database.Head.Image.Bytes, VolumeRules.LimitMin)
                || image.Bytes <= 2 * Math.Max(DataBytesMax, DatabaseLimits.BytesMax));
    }

    /// <param name="mayBeClaimed">False for a segment, whose size a member records.</param>
    public UploadPermit Add(long bytes, bool mayBeClaimed)
    {
        var (row, cost, limit) = (Row, CostOf(bytes), BytesMax);
        var age = Math.Abs(tx.Now - row.CountedAt);
        if (row.IsCounting && age < CountWaitMs)
            throw new Refusal(Refusal.Unavailable, "a member is counting the objects of the history; try again");
        if (row.Bytes + cost <= limit)
        {
            var unclaimed = Math.Min(limit, row.Unclaimed + (mayBeClaimed ? cost : 0));
            Row = new(row.Bytes + cost, unclaimed, row.CountedAt, IsCounting: false);
            return new();
        }
        if (!row.IsCounting && age < CountPauseMs)
        {
            throw new Refusal(Refusal.OverQuota, $"the history of '{database.App}' has {row.Bytes >> 20} MiB of "
                + $"objects, and a host may store {limit >> 20} MiB, which limits.history raises");
        }
        Row = row with { CountedAt = tx.Now, IsCounting = true };
        return new() { MustCount = DatabaseObjects.PrefixOf(database.Id) };
    }

    public void OnCounted(long bytes)
    {
        if (Row is { IsCounting: true } row)
            Row = new(bytes, row.Unclaimed, tx.Now, IsCounting: false);
    }

    /// <summary>The sizes in rows decide when the histories of all pools expire, so each must have been uploaded.
    /// </summary>
    public void Claim(ChunkObjects objects)
    {
        if (objects.Count < 0 || objects.Bytes < 0
            || objects.Bytes > (long)objects.Count * DatabaseLimits.ObjectBytesMax)
            throw HostRights.Malformed("size of objects");
        Claim(objects.Bytes + ((long)objects.Count * ObjectOverhead));
    }

    public void Claim(long bytes)
    {
        if (bytes == 0)
            return;
        var row = Row;
        Row = bytes > 0 && bytes <= row.Unclaimed ? row with { Unclaimed = row.Unclaimed - bytes }
            : throw HostRights.Malformed("size of objects");
    }

    /// <summary>Those of the live version and of a rollout's.</summary>
    IEnumerable<AppManifest> Manifests() => new[] { role.App.Version, role.Plan.Rollout?.Generation.Version }
        .OfType<int>().Distinct().Select(version => AppRows.Manifest(tx, role.App.Serial, version));
}
