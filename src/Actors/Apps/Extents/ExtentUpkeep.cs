using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Keeps the extents of one copy in step with the history. Each extent names an object that its
/// <see cref="Base"/> lists, or one of the history after that. Call one method at a time.</summary>
sealed class ExtentUpkeep(IVolumeExtents extents)
{
    /// <summary>Bounds the reading of one pass.</summary>
    const long VerifiedMax = 128 << 20;

    /// <summary>Outlasts the restart of the member that has a block. Other fetches wait meanwhile.</summary>
    const int FetchAttemptsMax = 10;

    static readonly TimeSpan FetchRetry = TimeSpan.FromSeconds(3);
    static readonly TimeSpan VerifyInterval = TimeSpan.FromHours(1), AdoptionPoll = TimeSpan.FromMilliseconds(50);

    /// <summary>A helper that fetches under its lock cannot adopt anything meanwhile.</summary>
    static readonly TimeSpan AdoptionWaitMax = TimeSpan.FromSeconds(10);

    int _reported;
    bool _hasSkipped, _isAdopting;
    TimeSpan _verifyAt;

    public IVolumeExtents Extents => extents;

    /// <summary>Null while the copy has no extents.</summary>
    public ExtentBase? Base { get; set; }

    /// <summary>Whether it needs an object that the history no longer has. Only a restore helps then.</summary>
    public bool IsStale { get; private set; }

    /// <summary>The log's state while an app may read the copy; otherwise null.</summary>
    public DatabaseRow? InUseAt { get; set; }

    public bool HasNewDamage => _hasSkipped || extents.Usage.Damaged > _reported;

    /// <summary>Lets a copy fetch objects.</summary>
    /// <returns>Null if it has no extents.</returns>
    public static ExtentUpkeep? For(IVolumeFile file, DatabaseStore store)
    {
        if (file.Extents is not { } extents)
            return null;
        var upkeep = new ExtentUpkeep(extents);
        extents.Source = key => store.OnNodeAsync(own => upkeep.FetchAsync(own, key));
        return upkeep;
    }

    public bool IsVerificationDue(TimeSpan now) => now >= _verifyAt;

    public void OnEmptied() => (Base, IsStale, InUseAt, _reported, _verifyAt) = (null, false, null, 0, default);

    public async Task OnRestoredAsync(DatabaseStore store, RestorePlan plan)
    {
        var root = (await SharedObjects.RootOfAsync(store, plan)).Position.Sequence;
        Base = new(root, IsAdopted: true, IndexedTo: root);
    }

    /// <summary>Moves to the plan's snapshot, which the content must have reached, so that the earlier ones may expire.
    /// What its manifest lacks becomes dirty, as do deleted files that are still open.</summary>
    public async Task RebaseAsync(DatabaseStore store, RestorePlan plan, long spareBytes)
    {
        var root = await SharedObjects.RootOfAsync(store, plan);
        var sequence = root.Position.Sequence;
        Base ??= new(sequence, IsAdopted: false, IndexedTo: sequence);
        if (Base.IsAdopted && Base.Snapshot >= sequence)
            return;
        var hasExpired = Base.Snapshot < plan.SharesFrom;
        var (isIntact, unlisted) = await AdoptAsync(store, root);
        if (!isIntact && !hasExpired)
            return;
        _verifyAt = default;
        var fits = unlisted.Sum(static one => one.AbsentBytes) <= Math.Max(spareBytes, DiskPolicy.SmallAppBytes);
        if (!fits && !hasExpired)
            throw DatabaseException.DiskFull();
        IsStale = !fits
            || await ApplyAsync(store, ExtentAction.Dissolve, unlisted, waits: !hasExpired) < unlisted.Count;
        if (!IsStale)
            Base = new(sequence, IsAdopted: true, Math.Max(sequence, Base.IndexedTo));
    }

    /// <summary>Reads back the objects that are new to it, and makes extents of the content that they have.</summary>
    /// <param name="last">A sequence that the content has reached.</param>
    public async Task IndexAsync(DatabaseStore store, RestorePlan plan, long last)
    {
        var root = await SharedObjects.RootOfAsync(store, plan);
        var whole = root.Shared is null && root.Position.Sequence == Base!.Snapshot ? root.Objects : ChunkObjects.None;
        await store.DownloadAsync(whole.Keys().Skip(Base!.IndexedObjects), static key => key, async (key, chunk) =>
        {
            await extents.IndexAsync(key, Base.Snapshot, chunk);
            Base = Base with { IndexedObjects = Base.IndexedObjects + 1 };
        }, Skip);
        while (Base.IndexedTo < last)
        {
            var page = await store.CallAsync<LogPage>(DatabaseCalls.Read(plan.Database.Id, Base.IndexedTo));
            await store.DownloadAsync(page.Segments.TakeWhile(_ => Base.IndexedTo < last), static one => one.Key,
                (one, rows) => IndexAsync(store, PageBatch.DecodeAll(rows.Span), Math.Min(last, one.Last)), Skip);
            if (page.Segments is [] && PageBatch.DecodeAll(page.Batches) is var batches)
                await IndexAsync(store, batches, Math.Min(last, batches.LastOrDefault()?.Position.Sequence ?? last));
        }
    }

    public async Task EvictAsync(DatabaseStore store, long bytes)
    {
        if (bytes > 0)
            await ApplyAsync(store, ExtentAction.Evict, await extents.SelectAsync(ObjectChoice.Cold, bytes), true);
    }

    /// <summary>Reads objects, and makes dirty what the copy still has of the damaged ones. It may run beside the other
    /// methods, and a snapshot should follow.</summary>
    /// <returns>How many of them no file has lost anything with.</returns>
    public async Task<int> CheckAsync(DatabaseStore store, ObjectChoice choice)
    {
        var intact = await ApplyAsync(store, ExtentAction.Check, await extents.SelectAsync(choice, 0), waits: false);
        if (choice == ObjectChoice.All)
            (_reported, _hasSkipped) = (extents.Usage.Damaged, false);
        return intact;
    }

    /// <summary>Reads some of the objects for which content was set aside, and deletes that after the last.</summary>
    /// <param name="includesCache">Whether it also reads those whose extents the node drops when it stops.</param>
    public async Task VerifyIfDueAsync(DatabaseStore store, RestorePlan plan, bool includesCache)
    {
        if (!IsVerificationDue(store.Now))
            return;
        var due = await extents.SelectAsync(ObjectChoice.SetAside, VerifiedMax);
        if (due.Count == 0)
            await extents.DropSetAsideAsync(keepsDamaged: plan.HasDamage || HasNewDamage);
        if (due is [] && includesCache)
            due = await extents.SelectAsync(ObjectChoice.Unverified, VerifiedMax);
        await ApplyAsync(store, ExtentAction.Check, due, waits: true);
        if (due is [])
            _verifyAt = store.Now + VerifyInterval;
    }

    /// <summary>Does that at once, to make room for a restore. It loads the manifest into the empty copy for it.
    /// </summary>
    public async Task ShrinkSetAsideAsync(DatabaseStore store, RestorePlan plan, IPageWriter copy)
    {
        if (extents.Usage.SetAsideCopies == 0)
            return;
        await DatabaseRestore.VerifyAsync(store, plan, new());
        if (await SharedObjects.RootOfAsync(store, plan) is { Shared: not null, Objects: var manifest })
            await store.DownloadAsync(manifest.Keys(), static key => key, (_, part) => copy.WriteAsync(default, part));
        var all = await extents.SelectAsync(ObjectChoice.SetAside, long.MaxValue);
        await ApplyAsync(store, ExtentAction.Check, all, waits: true);
        await extents.DropSetAsideAsync(keepsDamaged: true);
    }

    /// <summary>Makes the rest of mostly unused objects dirty. It may run beside the other methods.</summary>
    public async Task DissolveSparseAsync(DatabaseStore store, long bytes)
        => await ApplyAsync(store, ExtentAction.Dissolve, await extents.SelectAsync(ObjectChoice.Sparse, bytes), false);

    /// <summary>The primary then checks all objects, and stores a snapshot.</summary>
    public async Task ReportDamageAsync(DatabaseStore store, RestorePlan plan)
    {
        if (!HasNewDamage)
            return;
        var found = extents.Usage.Damaged;
        await store.CallAsync<DatabaseRow>(DatabaseCalls.ReportDamage(plan));
        (_reported, _hasSkipped) = (found, false);
    }

    bool Skip(DatabaseException damage) => _hasSkipped = true;

    /// <summary>If the object is gone, the newest manifest may name another one, which the helper then asks for.
    /// </summary>
    async Task<ReadOnlyMemory<byte>> FetchAsync(DatabaseStore store, string key, int attempt = 1)
    {
        try
        {
            return await store.FetchAsync(key);
        }
        catch (DatabaseException doubt) when (doubt.MayBeTemporary && attempt < FetchAttemptsMax)
        {
            await store.DelayAsync(FetchRetry);
            return await FetchAsync(store, key, attempt + 1);
        }
        catch (DatabaseException) when (InUseAt is { } log)
        {
            var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(log.App, new(log.Head.Sequence)));
            if (plan.Database.Id == log.Id && plan.Snapshot is { Shared: not null } newest
                && newest.Position.Sequence > Base?.Snapshot)
            {
                var adoption = store.OnNodeAsync(own => Task.WhenAny(AdoptAsync(own, newest)));
                await Task.WhenAny(adoption, store.DelayAsync(AdoptionWaitMax));
            }
            throw;
        }
    }

    /// <summary>Adoptions take turns, since the copy remembers only the last manifest.</summary>
    async Task<(bool IsIntact, List<SelectedObject> Unlisted)> AdoptAsync(DatabaseStore store, SnapshotRow snapshot)
    {
        for (; Interlocked.Exchange(ref _isAdopting, true); store.ThrowIfCancelled())
            await store.DelayAsync(AdoptionPoll);
        try
        {
            return (await TryAdoptAsync(store, snapshot),
                await extents.SelectAsync(ObjectChoice.Unlisted, snapshot.Position.Sequence));
        }
        finally
        {
            Volatile.Write(ref _isAdopting, false);
        }
    }

    /// <returns>False if the manifest is damaged.</returns>
    async Task<bool> TryAdoptAsync(DatabaseStore store, SnapshotRow snapshot)
    {
        var isIntact = true;
        await extents.AdoptAsync(default, isFirst: true, from: 0);
        var manifest = snapshot.Shared is null ? ChunkObjects.None : snapshot.Objects;
        await store.DownloadAsync(manifest.Keys(), static key => key, async (_, chunk) =>
        {
            isIntact &= !chunk.IsEmpty;
            for (int? from = 0; isIntact && from is not null; store.ThrowIfCancelled())
                from = await extents.AdoptAsync(chunk, isFirst: false, from.Value);
        }, Skip);
        return isIntact;
    }

    async Task IndexAsync(DatabaseStore store, List<PageBatch> batches, long last)
    {
        var objects =
            from batch in batches
            let sequence = batch.Position.Sequence
            where sequence > Base!.IndexedTo && sequence <= last
            from key in batch.Objects.Keys()
            select (Key: key, Sequence: sequence);
        await store.DownloadAsync(
            objects, static one => one.Key, (one, chunk) => extents.IndexAsync(one.Key, one.Sequence, chunk), Skip);
        Base = Base! with { IndexedTo = last };
    }

    /// <param name="waits">Whether it fails at an object that may only be out of reach.</param>
    async Task<int> ApplyAsync(DatabaseStore store, ExtentAction action, List<SelectedObject> objects, bool waits)
    {
        var (intact, needed) = (0, new List<string>());
        foreach (var (key, absentBytes) in objects)
        {
            store.ThrowIfCancelled();
            if (action == ExtentAction.Dissolve && absentBytes == 0 && await extents.ApplyAsync(action, key, default))
                intact++;
            else
                needed.Add(key);
        }
        await store.DownloadAsync(needed, static key => key,
            async (key, chunk) => intact += await extents.ApplyAsync(action, key, chunk) ? 1 : 0,
            tolerates: damage => !waits || !damage.MayBeTemporary);
        return intact;
    }
}
