using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The work on a primary's extents beside its rounds, in one pass at a time: it follows new snapshots, indexes
/// the log, evicts, and begins the next snapshot. Its <see cref="HistoryRead"/> keeps the objects of absent extents.
/// </summary>
sealed class PrimaryExtents(ExtentUpkeep upkeep, DatabasePorts ports, DatabaseLease lease)
{
    const string Reader = "primary";

    /// <summary>Indexing would slow a bulk write, so it waits for a pause, or for this much log.</summary>
    const long BacklogMax = 256 << 20;

    /// <summary>Bounds a pass, which a snapshot may be waiting for.</summary>
    const long EvictedMax = 1 << 30;

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), Retry = TimeSpan.FromSeconds(5);

    /// <summary>Longer than a round of a bulk write.</summary>
    static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);

    /// <summary>Longer than the gap between two files of one upload.</summary>
    static readonly TimeSpan QuietWhenIdle = TimeSpan.FromMilliseconds(300);

    SnapshotRow? _followed;
    long? _held;
    long _indexedCost;
    bool _isRunning, _lacksRoom, _hasLoss, _hasNewObjects = true;
    TimeSpan _allowed, _quietFrom, _measureAt;

    /// <summary>Why the last pass failed.</summary>
    public string? Problem { get; private set; }

    public bool IsStale => upkeep.IsStale;

    /// <summary>The usage if the log that is not yet indexed turns out to be all extents.</summary>
    public ExtentUsage Estimate(DatabaseRow log, SnapshotRow newest)
    {
        var (usage, whole) = (upkeep.Extents.Usage, newest.Shared is null && _indexedCost == 0);
        usage = usage with { HasLoss = _hasLoss };
        return usage with { DirtyBytes = whole ? 0 : Math.Max(0, usage.DirtyBytes - BacklogOf(log, newest)) };
    }

    public void OnObjectsAppended(TimeSpan now) => (_hasNewObjects, _quietFrom, _measureAt) = (true, now + Quiet, now);

    /// <summary>A round without changes shows a pause sooner. Until the snapshot, a crash replays the bulk write.
    /// </summary>
    public void OnIdle(TimeSpan now)
    {
        if (now + QuietWhenIdle < _quietFrom)
            _quietFrom = now + QuietWhenIdle;
    }

    /// <returns>Whether the caller must now call <see cref="RunAsync"/>, and then <see cref="End"/>.</returns>
    public bool TryBegin(DatabaseRow log, SnapshotRow newest, bool wantsSnapshot, TimeSpan now)
    {
        if (_isRunning || now < _allowed)
            return false;
        var isShort = now >= _measureAt && ports.ExcessCache(upkeep.Extents.Usage, _hasNewObjects) > 0;
        _measureAt = now >= _measureAt ? now + Pause : _measureAt;
        _isRunning = isShort || newest != _followed || upkeep.HasNewDamage
            || (upkeep.IsVerificationDue(now) && now >= _quietFrom) || (wantsSnapshot
                && (now >= _quietFrom || BacklogOf(log, newest) > BacklogMax || log.DamagedUpTo is not null));
        (_followed, _hasNewObjects) = (newest, _hasNewObjects && !isShort);
        if (_isRunning && !isShort)
            _allowed = now + Pause;
        return _isRunning;
    }

    public void End(Exception? fault, TimeSpan now)
    {
        var cause = fault?.Message
            ?? (_lacksRoom ? "the disk has no room for deleted files that are still open; restart the app" : null);
        (_isRunning, Problem) = (false, cause is null ? null : $"its cache or history cannot shrink: {cause}");
        if (cause is not null)
            (_followed, _allowed) = (null, now + Retry);
    }

    public async Task HoldAsync(DatabaseStore store, long from)
    {
        if (_held != from)
            await store.RunAsync(DatabaseToolCalls.SetRead(new(lease.App, Reader, from) { Lease = lease }));
        _held = from;
    }

    /// <param name="log">A state that the content has reached.</param>
    /// <param name="nextRound">Set if a snapshot is wanted. It gives the log after a further round.</param>
    public async Task<ManifestUpload?> RunAsync(
        DatabaseStore store, DatabaseRow log, Func<Task<DatabaseRow>>? nextRound)
    {
        await HoldAsync(store, upkeep.Base?.Snapshot ?? 0);
        var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(lease.App, new(log.Head.Sequence)));
        await EvictAsync(store);
        try
        {
            _lacksRoom = false;
            await upkeep.RebaseAsync(store, plan, ports.SpareBytes(DiskUse.NewData));
        }
        catch (DatabaseException full) when (full.Fault == DatabaseFault.NoSpace)
        {
            // Snapshots and evictions go on from the old base.
            _lacksRoom = true;
        }
        if (upkeep.IsStale)
            return null;
        await HoldAsync(store, upkeep.Base!.Snapshot);
        var upload = nextRound is null ? null : await ManifestUpload.BeginAsync(upkeep);
        // All that the snapshot covers is then in the log, and can be shared.
        log = nextRound is null ? log : await nextRound();
        if (upload is not null || ports.ExcessCache(upkeep.Extents.Usage, countsDirty: true) > 0)
        {
            await upkeep.IndexAsync(store, plan, log.Head.Sequence);
            _indexedCost = Math.Max(1, log.ReplayCost);
            await EvictAsync(store);
        }
        if (plan.Snapshot.Shared?.LostFiles is not null && upkeep.IsVerificationDue(store.Now))
        {
            _hasLoss = await upkeep.CheckAsync(store, ObjectChoice.Lost) == 0
                && await upkeep.Extents.SelectAsync(ObjectChoice.Lost, 0) is not [];
        }
        await upkeep.VerifyIfDueAsync(store, plan, ports.DeletesVolumesAtStop);
        // A running repair may already have passed the object.
        if (plan.Database.DamagedUpTo is null)
            await upkeep.ReportDamageAsync(store, plan);
        return upload;
    }

    long BacklogOf(DatabaseRow log, SnapshotRow newest) => log.ReplayCost - Math.Max(_indexedCost, newest.ReplayCost);

    Task EvictAsync(DatabaseStore store)
        => upkeep.EvictAsync(store, Math.Min(EvictedMax, ports.ExcessCache(upkeep.Extents.Usage, countsDirty: false)));
}
