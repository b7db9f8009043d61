namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides when a primary moves batch rows into a segment, and when it stores a snapshot. Times are monotonic.
/// </summary>
sealed class LogUpkeep(RestorePlan plan, TimeSpan opened)
{
    /// <summary>An estimate for the name and attributes of a file.</summary>
    const int NameBytes = 128;

    static readonly TimeSpan SegmentRetry = TimeSpan.FromSeconds(5), SnapshotRetry = TimeSpan.FromMinutes(1);

    long _rowBytes = plan.RowBytes;
    SnapshotRow _snapshot = plan.Snapshot;
    TimeSpan? _segmentDue = plan.RowBytes > 0 ? opened : null;
    TimeSpan _snapshotAllowed;
    string? _segmentProblem, _snapshotProblem;
    bool _isStoringSegment;

    public bool IsStoringSnapshot { get; private set; }

    /// <summary>The disk space that new data may still take on the fullest member, as last measured.</summary>
    public long SpareBytes { get; set; } = long.MaxValue;

    public bool HasRows => _segmentDue is not null || _isStoringSegment;

    public string? Problem => _segmentProblem ?? _snapshotProblem;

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
        // A full disk may have no room for the snapshot without which a log cannot be pruned, so it comes earlier.
        var costMin = Math.Clamp(SpareBytes / 2, DatabaseLimits.ChunkBytes, DatabaseLimits.ReplayCostMin);
        var bytes = database.Head.Image.Bytes;
        var costMax = costMin + (bytes / 4 * 5);
        var isLastChance = SpareBytes < 3 * bytes && StoredBytes(database) > costMax
            && database.LogBytes - _snapshot.LogBytes > costMin;
        var age = agreedTime - Math.Max(_snapshot.StoredAt, _snapshot.Position.Time);
        return !IsStoringSnapshot && now >= _snapshotAllowed && database.Head.Sequence > _snapshot.Position.Sequence
            && (database.ReplayCost - _snapshot.ReplayCost > costMax || isLastChance || IsDamaged(database)
                || age > DatabaseLimits.SnapshotAge.TotalMilliseconds || _snapshotProblem is not null);
    }

    /// <summary>The size of the next snapshot. Compressed, it is hardly larger than the last one with its log.
    /// </summary>
    public long EstimateSnapshot(DatabaseRow database) => Math.Min(
        database.Head.Image.Bytes + (database.Head.Image.Files * NameBytes), StoredBytes(database) ?? long.MaxValue);

    /// <summary>Whether the primary's file is the only intact copy. The row may predate the last snapshot.</summary>
    public bool IsDamaged(DatabaseRow database) => database.DamagedUpTo >= _snapshot.Position.Sequence;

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
        if (IsStoringSnapshot || newest.Position.Sequence <= _snapshot.Position.Sequence)
            return false;
        (_snapshot, _snapshotProblem) = (newest, null);
        return true;
    }

    /// <summary>Of the last snapshot and its log. Null for a link or a new branch, which do not count what they share.
    /// </summary>
    long? StoredBytes(DatabaseRow database) => _snapshot.Source is null && database.LogBytes >= _snapshot.LogBytes
        && _snapshot.Objects.Prefix.StartsWith(DatabaseObjects.PrefixOf(database.Id), StringComparison.Ordinal)
            ? _snapshot.Objects.Bytes + database.LogBytes - _snapshot.LogBytes : null;
}
