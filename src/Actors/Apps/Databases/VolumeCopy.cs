using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>This node's open copy of a volume, and where it stands in the log. It outlives sessions, so that a restart,
/// a deploy or the promotion of a standby replays only what it lacks. It has one user at a time.</summary>
sealed class VolumeCopy(IVolumeFile file) : IDisposable
{
    /// <summary>If the files have grown by this much up to a manifest, loading that beats a replay.</summary>
    const long FarBehindBytes = 1 << 30;

    /// <summary>With so many earlier copies, a restore waits until they can be deleted.</summary>
    const int SetAsideMax = 3;

    /// <summary>The last position that the content is known to include.</summary>
    VolumeCheckpoint? _base;

    /// <summary>Changes after that position, which were read for a round.</summary>
    RepeatableReader? _unconfirmed;
    RestorePlan? _plan;
    Content _content;
    int _reportedFaults;

    enum Content
    {
        NotLoaded,
        Exact,

        /// <summary>It may have parts of later batches, which are verified only at the end of the log.</summary>
        Fuzzy,

        /// <summary>It may have changes of the app that belong in the log.</summary>
        Written,

        /// <summary>It may have changes that must not reach the log, such as a failed migration.</summary>
        Held,
    }

    public IVolumeFile File => file;

    /// <summary>Null until snapshots may share objects.</summary>
    public ExtentState? Extents { get; private set; }

    public bool IsClosed { get; private set; }

    /// <summary>Set from a failed replay until a restore. Such a failure can end the helper process, and the next one
    /// must not load the same checkpoint.</summary>
    public bool NeedsRestore { get; set; }

    /// <summary>The snapshot that is not yet committed; null if there is none, or it has failed.</summary>
    public SnapshotUpload? Snapshot
    {
        get => field is { HasFailed: false } upload ? upload : null;
        set => Interlocked.Exchange(ref field, value)?.Dispose();
    }

    public bool IsExact => _content == Content.Exact;

    /// <summary>False during a restore.</summary>
    public bool HasPosition => _base is not null;

    /// <summary>Whether the content is that of the log's head, with later changes that are all still unread.</summary>
    public bool Continues(DatabaseRow log)
        => _content == Content.Written && _unconfirmed is null && _base == new VolumeCheckpoint(log.Id, log.Head)
            && Extents?.IsStale != true;

    /// <summary>It cancels a snapshot of all content, which could not read evicted extents.</summary>
    public ExtentState? Share(DatabaseStore store)
    {
        if (Extents is null && (Extents = ExtentSource.Connect(file, store, _plan)) is not null)
            Snapshot = null;
        return Extents;
    }

    /// <summary>Call this with each new plan, before anything may load or replace the content.</summary>
    public void Prepare(DatabaseStore store, RestorePlan plan)
    {
        _plan = plan;
        Extents?.Plan = plan;
        file.KeepCopy(plan.HasDamage);
        ExtentSource.ConnectHistory(file, store, plan.Database.App, new());
        if (plan.SharesFrom is not null)
            Share(store);
    }

    /// <summary>Passes on what the copy has found since the last call.</summary>
    public void ReportFaults(DiskFaults faults, string app)
    {
        var found = file.Extents?.Usage.DiskFaults ?? 0;
        if (found > _reportedFaults)
            faults.Note($"the volume of {app}", found - _reportedFaults);
        _reportedFaults = Math.Max(_reportedFaults, found);
    }

    /// <summary>Loads the checkpoint, if that has not been tried.</summary>
    async Task LoadAsync(DatabaseStore store, RestorePlan plan)
    {
        if (_content != Content.NotLoaded)
            return;
        VolumeCheckpoint? saved;
        try
        {
            saved = await file.ResumeAsync();
        }
        catch (DatabaseException full) when (full.Fault == DatabaseFault.NoSpace && !plan.HasDamage)
        {
            // It cannot be decrypted. The next attempt restores it, which needs much less room.
            await DatabaseRestore.VerifyAsync(store, plan.Database.App);
            await file.DiscardAsync();
            throw;
        }
        (_base, _content) = (saved is null ? null : saved with { Base = null }, Content.Fuzzy);
        if (saved?.Base is { } extents)
            Share(store)!.OnLoaded(extents);
    }

    /// <summary>Call this before the app may write, and after each round.</summary>
    /// <param name="isHeld">Whether later changes are discarded if the session ends.</param>
    public void Confirm(DatabaseRow log, bool isHeld = false) => MoveTo(log, isHeld ? Content.Held : Content.Written);

    public async Task<IPageReader?> ReadChangesAsync(bool hasOutput = false)
    {
        try
        {
            // The first batch is filed as a snapshot, which has no map of bulk objects.
            var allowsBulk = Extents is not null && _base is { Position.Image.IsVolume: true };
            var changes = await file.ReadRoundAsync(hasOutput, allowsBulk);
            return _unconfirmed = changes is null ? null : new(changes);
        }
        catch (DatabaseException)
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Appends what the last session left behind, unless another primary has appended since.</summary>
    /// <returns>Whether the log has grown.</returns>
    public async Task<bool> TryFlushAsync(LogWriter writer, DatabaseRow log)
    {
        if (_base?.LogId != log.Id || !log.Head.Image.IsVolume)
            return false;
        // The last round was committed, and only its answer was lost.
        if (log.Head.Sequence == _base.Position.Sequence + 1 && log.Head.Image == _unconfirmed?.Image)
            MoveTo(log, _content);
        if (_content != Content.Written || _base.Position != log.Head || _unconfirmed?.TryRewind() == false)
            return false;
        var before = log.Head;
        await AppendAsync(_unconfirmed);
        await file.AttachAsync();
        await AppendAsync(await ReadChangesAsync());
        file.Detach();
        return log.Head != before;

        async Task AppendAsync(IPageReader? changes)
        {
            if (await writer.PrepareAsync(log, changes) is { } batch)
                log = await writer.AppendAsync(log, batch);
            Confirm(log);
        }
    }

    /// <summary>Replays the log from where the copy stands.</summary>
    /// <returns>False if it needs a restore.</returns>
    public async Task<bool> TryCatchUpAsync(DatabaseStore store, RestorePlan plan, Func<long> spareBytes)
    {
        if (NeedsRestore || Extents?.IsStale == true || file.Extents?.Usage.Unrepaired > 0)
            return false;
        await LoadAsync(store, plan);
        if (IsFarBehind(plan, spareBytes) || !await TryReplayAsync(store, plan.Database))
            return false;
        // The objects of its absent extents may be gone.
        if (Extents?.Base?.Snapshot < plan.SharesFrom)
            await new ExtentRebaser(store, Extents!).RunAsync(plan, spareBytes());
        return Extents?.IsStale != true;
    }

    bool IsFarBehind(RestorePlan plan, Func<long> spareBytes)
        => plan is { HasDamage: false, Snapshot: { Shared: not null, Position: var manifest } }
            && _base?.Position is { } own && own.Sequence < manifest.Sequence
            && manifest.Image.Bytes - own.Image.Bytes > Math.Clamp(spareBytes(), 0, FarBehindBytes);

    async Task<bool> TryReplayAsync(DatabaseStore store, DatabaseRow log)
    {
        if (_base is not { Position: { Image.IsVolume: true } from } || _base.LogId != log.Id
            || from.Sequence > log.Head.Sequence || _unconfirmed is not null)
            return false;
        var isFuzzy = _content == Content.Fuzzy;
        if (!isFuzzy && !await file.TryReuseAsync(from.Image))
            return false;
        try
        {
            _content = Content.Fuzzy;
            if (isFuzzy || from != log.Head)
            {
                Snapshot = null;
                await file.ReplayAsync(writer => DatabaseRestore.ContinueAsync(store, log, from, isFuzzy, writer));
            }
        }
        catch (Exception failure) when (
            failure is DatabaseException { Fault: DatabaseFault.Damaged or DatabaseFault.NoSpace }
                or Refusal { Code: DatabaseCalls.TooEarly or IVolumeExtents.WrongBytes })
        {
            // The content was replaced since or is damaged, that part of the log has expired, or the cache must go.
            NeedsRestore = true;
            return false;
        }
        MoveTo(log, Content.Exact);
        return true;
    }

    /// <summary>Replaces the old content only after it has read the whole log, since this copy may be the last one.
    /// With extents, that content is set aside until their objects have been read too.</summary>
    public async Task RestoreAsync(DatabaseStore store, RestorePlan plan, Func<long> spareBytes)
    {
        try
        {
            await RestoreWithinAsync(store, plan, spareBytes);
        }
        catch (DatabaseException damage) when (
            damage is { Fault: DatabaseFault.Damaged, IsOnlyChecksum: false } && Extents?.Copy.Usage.SetAsideCopies > 0)
        {
            throw damage.FollowedBy($"; first save {file.Folder}/replaced, which has this node's last files by number");
        }
    }

    async Task RestoreWithinAsync(DatabaseStore store, RestorePlan plan, Func<long> spareBytes)
    {
        if (NeedsRestore || file.State != default || plan.Database.DamagedUpTo is not null)
            await RequireIntactLogAsync(store, plan, spareBytes);
        var isShort = Extents?.Copy.Usage.SetAsideCopies >= SetAsideMax || !Fits();
        if (!await TryRestoreAsync(isShort) && (isShort || Extents is null || !await TryRestoreAsync(frees: true)))
            throw DatabaseException.DiskFull();
        if (Extents is not null)
            await new ExtentRebaser(store, Extents).OnRestoredAsync(plan);
        MoveTo(plan.Database, Content.Exact);

        bool Fits() => (plan.CopyBytes ?? plan.Database.Head.Image.Bytes) <= Math.Max(0, spareBytes());

        // The estimate can be far too low, since a few bytes of log may make a block dirty.
        async Task<bool> TryRestoreAsync(bool frees)
        {
            if (frees && Extents is { } state)
                await ReplaceAsync(writer => new ExtentVerifier(store, state).ShrinkSetAsideAsync(plan, writer));
            try
            {
                await ReplaceAsync(writer => Fits() ? DatabaseRestore.RunAsync(store, plan, new(), writer)
                    : throw DatabaseException.DiskFull());
                return true;
            }
            catch (DatabaseException full) when (full.Fault == DatabaseFault.NoSpace)
            {
                await EmptyAsync();
                return false;
            }
        }
    }

    public Task EmptyAsync() => ReplaceAsync(static _ => Task.CompletedTask);

    /// <summary>Lets a later copy continue from here, unless this one is ahead of the log.</summary>
    public async Task SaveAsync()
    {
        if (_base is { Position.Image.IsVolume: true } && _unconfirmed is null && _content != Content.Fuzzy)
            await file.TrySaveAsync(_base with { Base = Extents?.Base });
    }

    public void Dispose()
    {
        (IsClosed, Snapshot) = (true, null);
        file.Dispose();
    }

    async Task RequireIntactLogAsync(DatabaseStore store, RestorePlan plan, Func<long> spareBytes)
    {
        try
        {
            await DatabaseRestore.VerifyAsync(store, plan.Database.App, SharedCheck.None);
        }
        catch (DatabaseException damage) when (damage.Fault == DatabaseFault.Damaged)
        {
            file.KeepCopy(isLastCopy: true);
            // A copy that is ahead of the log has no checkpoint, so closing it loses the names of its files.
            if (_content is not (Content.Written or Content.Held) || file.State.Bytes > spareBytes())
                throw;
            throw damage.FollowedBy($"; this node's files were saved as {await file.SaveArchiveAsync()}");
        }
    }

    Task ReplaceAsync(Func<IPageWriter, Task> write)
    {
        (_base, _unconfirmed, _content, Snapshot) = (null, null, Content.Fuzzy, null);
        Extents?.OnEmptied();
        return file.RestoreAsync(write);
    }

    void MoveTo(DatabaseRow log, Content content)
    {
        _unconfirmed?.Release();
        (_base, _unconfirmed, _content, NeedsRestore) = (new(log.Id, log.Head), null, content, false);
        Extents?.OnUse(content == Content.Exact ? null : log);
    }
}
