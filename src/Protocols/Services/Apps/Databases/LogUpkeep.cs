namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides when a primary moves batch rows into a segment, and when it stores a snapshot. Times are monotonic.
/// </summary>
sealed class LogUpkeep(RestorePlan plan, TimeSpan opened)
{
    /// <summary>An estimate for the name and attributes of a file.</summary>
    const int NameBytes = 128;

    /// <summary>The log between two manifests is at least this many times their size, and on a full disk twice.
    /// </summary>
    const int ManifestFactor = 50;

    static readonly TimeSpan SegmentRetry = TimeSpan.FromSeconds(5), SnapshotRetry = TimeSpan.FromMinutes(1);

    /// <summary>After lost files have become readable, or have been deleted.</summary>
    static readonly TimeSpan LostRecheck = TimeSpan.FromHours(1);

    /// <summary>Some dirty content outlasts a snapshot, so it alone makes one due no more often than this.</summary>
    static readonly TimeSpan DirtyAge = TimeSpan.FromMinutes(5);

    long _rowBytes = plan.RowBytes;
    SnapshotRow _snapshot = plan.Snapshot;
    TimeSpan? _segmentDue = plan.RowBytes > 0 ? opened : null;
    TimeSpan _snapshotAllowed;
    string? _segmentProblem, _snapshotProblem;
    bool _isStoringSegment;

    public bool IsStoringSnapshot { get; private set; }

    /// <summary>The disk space that new data may still take on the fullest member, as last measured.</summary>
    public long SpareBytes { get; set; } = long.MaxValue;

    /// <summary>Set if the next snapshot will share objects, and store only the dirty content.</summary>
    public ExtentUsage? Extents { get; set; }

    public SnapshotRow Snapshot => _snapshot;

    public bool HasRows => _segmentDue is not null || _isStoringSegment;

    public string? Problem => _snapshot.Shared?.Warning ?? _segmentProblem ?? _snapshotProblem;

    /// <summary>A full disk may have no room for the snapshot without which a log cannot be pruned, so it comes
    /// earlier.</summary>
    long CostMin => Math.Clamp(SpareBytes / 2, DatabaseLimits.ChunkBytes, DatabaseLimits.ReplayCostMin);

    /// <summary>What a restore must download before the log.</summary>
    long UnsharedBytes => _snapshot.Shared is null ? _snapshot.Position.Image.Bytes : 0;

    public void OnAppended(PageBatch batch, TimeSpan now)
    {
        _rowBytes += batch.Inline.Length;
        _segmentDue ??= now + DatabaseLimits.SegmentAge;
    }

    public bool TryBeginSegment(TimeSpan now)
    {
        if (_isStoringSegment || !(_rowBytes >= DatabaseLimits.SegmentBytes || _segmentDue <= now))
            return false;
        (_rowBytes, _segmentDue) = (0, null);
        return _isStoringSegment = true;
    }

    public void EndSegment(string? failure, TimeSpan now)
    {
        _isStoringSegment = false;
        _segmentProblem = failure is null ? null : $"recent commits cannot be moved to the object store: {failure}";
        if (failure is not null)
            _segmentDue = now + SegmentRetry;
    }

    /// <summary>A snapshot keeps restores short, replaces a damaged log, and lets older history expire.</summary>
    /// <param name="agreedTime">In milliseconds since 1970; null while it is unknown.</param>
    public bool IsSnapshotDue(DatabaseRow database, TimeSpan now, long? agreedTime)
    {
        var ageMax = _snapshot.Shared?.LostFiles is null || Extents?.HasLoss == true
            ? DatabaseLimits.SnapshotAge : LostRecheck;
        var age = agreedTime - Math.Max(_snapshot.StoredAt, _snapshot.Position.Time);
        return !IsStoringSnapshot && now >= _snapshotAllowed && database.Head.Sequence > _snapshot.Position.Sequence
            && ((Extents is { } extents ? IsLogLong(database, extents, age) : IsLogLong(database))
                || IsDamaged(database) || age > ageMax.TotalMilliseconds || _snapshotProblem is not null);
    }

    /// <summary>Whether a snapshot needs a new position although nothing has changed: the log is damaged, the last
    /// snapshot is large and has no manifest, or another copy may have the files that it has lost.</summary>
    public bool NeedsPosition(DatabaseRow database) => database.DamagedUpTo >= database.Head.Sequence
        || (Extents is not null && database.Head.Sequence == _snapshot.Position.Sequence
            && (UnsharedBytes > DatabaseLimits.ReplayCostMin || _snapshot.Shared?.LostFiles is not null));

    /// <summary>How much a snapshot stores again, to free objects that are mostly unused.</summary>
    public long RepackBytes(DatabaseRow database)
        => Math.Min(SpareBytes / 4, Math.Max(DatabaseLimits.ChunkBytes, database.Head.Image.Bytes / 20));

    /// <summary>The size of the next snapshot. Compressed, it is hardly larger than the last one with its log.
    /// </summary>
    public long EstimateSnapshot(DatabaseRow database) => Math.Min(
        (Extents?.DirtyBytes + Extents?.ManifestBytes)
            ?? (database.Head.Image.Bytes + (database.Head.Image.Files * NameBytes)),
        StoredBytes(database) ?? long.MaxValue);

    /// <summary>Whether the primary's file is the only intact copy. The row may predate the last snapshot.</summary>
    public bool IsDamaged(DatabaseRow database) => database.DamagedUpTo >= _snapshot.Position.Sequence
        || (database.DamagedUpTo is not null && _snapshot.InheritsDamage);

    public void BeginSnapshot() => IsStoringSnapshot = true;

    public void EndSnapshot(SnapshotRow stored, long? agreedTime)
        => (IsStoringSnapshot, _snapshotProblem, _snapshot) = (false, null, stored with { StoredAt = agreedTime ?? 0 });

    public void FailSnapshot(string failure, TimeSpan now)
    {
        (IsStoringSnapshot, _snapshotAllowed) = (false, now + SnapshotRetry);
        _snapshotProblem = $"a snapshot could not be stored: {failure}";
    }

    /// <summary>Learns of a snapshot that a tool has stored, as a prune does.</summary>
    /// <returns>Whether it is newer than the known one.</returns>
    public bool TryAdopt(SnapshotRow newest)
    {
        var replacesLink = _snapshot.Source is not null && newest.Source is null;
        if (IsStoringSnapshot || newest.Position.Sequence < _snapshot.Position.Sequence + (replacesLink ? 0 : 1))
            return false;
        (_snapshot, _snapshotProblem) = (newest, null);
        return true;
    }

    bool IsLogLong(DatabaseRow database)
    {
        var bytes = database.Head.Image.Bytes;
        var costMax = CostMin + (bytes / 4 * 5);
        var isLastChance = SpareBytes < 3 * bytes && StoredBytes(database) > costMax
            && database.LogBytes - _snapshot.LogBytes > CostMin;
        return database.ReplayCost - _snapshot.ReplayCost > costMax || isLastChance;
    }

    /// <summary>Deleted content counts like log, since only a snapshot lets it expire. Dirty content cannot be evicted,
    /// so it is stored while that still fits, even if it comes from a short log.</summary>
    bool IsLogLong(DatabaseRow database, ExtentUsage extents, long? age)
    {
        var deleted = Math.Max(0, _snapshot.Position.Image.Bytes - database.Head.Image.Bytes);
        var cost = database.ReplayCost - _snapshot.ReplayCost + Math.Max(UnsharedBytes, deleted);
        cost = age > DirtyAge.TotalMilliseconds ? Math.Max(cost, extents.DirtyBytes) : cost;
        var manifests = Math.Clamp(SpareBytes / 2, 2 * extents.ManifestBytes, ManifestFactor * extents.ManifestBytes);
        return cost > CostMin + manifests + (extents.DirtyBytes / 4 * (SpareBytes < 3 * extents.DirtyBytes ? 1 : 5));
    }

    /// <summary>Of the last snapshot and its log. Null for a link or a new branch, which do not count what they share.
    /// </summary>
    long? StoredBytes(DatabaseRow database) => _snapshot.Source is null && database.LogBytes >= _snapshot.LogBytes
        && DatabaseObjects.IsOf(database.Id, _snapshot.Objects.Prefix)
            ? _snapshot.OwnBytes + _snapshot.EarlierBytes + database.LogBytes - _snapshot.LogBytes : null;
}
