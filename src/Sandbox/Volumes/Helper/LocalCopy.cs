using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox.Volumes;

/// <summary>A store in a folder of the node, with its checkpoint and its unread records. It leaves the folder alone
/// until it is either loaded or used as an empty one. Not thread-safe.</summary>
sealed class LocalCopy
{
    /// <summary>In its folder: the files of a copy that could not be restored.</summary>
    public const string RescuedArchive = "saved.tar";

    /// <summary>Unread records may take twice the volume's limit, and this much.</summary>
    const long SpareLogBytes = 1 << 30;

    /// <summary>Writers leave this much and two manifests, so that a prune can store a snapshot.</summary>
    const long PruneBytes = 8 << 20;

    const int DoubtfulNamesMax = 1_000;

    /// <summary>Estimates of the compressed records in a manifest.</summary>
    const int FileRecordBytes = 32, ExtentRecordBytes = 24;

    readonly string _folder;
    readonly bool _isLogged;
    readonly CheckpointFile _checkpoint;
    FileOperations? _files;
    long _bytesMax = VolumeState.DefaultBytesMax, _spareBytes = int.MaxValue;
    ReplayRoom? _room;
    int _diskFaults;

    public LocalCopy(string folder, bool isLogged)
    {
        (_folder, _isLogged, _checkpoint, Taken) = (folder, isLogged, new(folder), new(new(OpenSpill)));
        Content = new($"{folder}/content", BeforeChange, _checkpoint.Delete);
    }

    public ContentFiles Content { get; }

    public SetAsideContent SetAside => field ??= new(_folder);

    public FileOperations Files => _files ?? Clear();

    public VolumeStore Store => Files.Store;

    /// <summary>The batch that is being read, which nothing else uses.</summary>
    public BatchEncoder Taken { get; }

    /// <summary>Whether snapshots share objects. It takes effect with <see cref="SetLimits"/>.</summary>
    public bool Shares { get; set; }

    /// <inheritdoc cref="ExtentTable.Fetch"/>
    public Func<string, ObjectWrites>? Fetch { get; init; }

    /// <inheritdoc cref="ExtentTable.FindPart"/>
    public Func<Extent, ObjectWrites?>? FindPart { get; init; }

    /// <summary>Nanoseconds since 1970.</summary>
    public Func<long> Now { get; init; } = static () => InodeAttributes.TimeOf(DateTime.UtcNow);

    /// <summary>Whether rounds are running, for which writers and repairs can wait.</summary>
    public bool IsAttached { get; set; }

    /// <summary>The free and the total bytes of a folder's disk.</summary>
    public Func<string, (long Free, long Total)> DiskOf { get; init; } = FileTree.DiskOf;

    public bool CanRepair { get; set; }

    public ExtentUsage Usage
    {
        get
        {
            if (_files?.Store is not { Extents: var extents } store)
                return new() { DiskFaults = _diskFaults };
            var cached = extents.PresentBlocks * VolumeState.BlockBytes;
            var manifest = (store.Used.Files * FileRecordBytes) + (extents.Count * ExtentRecordBytes);
            return new(store.LocalBytes - cached, cached, manifest, extents.Damaged, CanRepair)
            {
                SetAsideCopies = SetAside.Count,
                DiskFaults = _diskFaults,
                Unrepaired = extents.Unrepaired,
                HasGaps = store.Gaps.AreOpen,
            };
        }
    }

    public long UnreadBytes => _files?.Store.Log?.Bytes ?? 0;

    public VolumeState Settle() => _files?.Store.Settle() ?? default;

    /// <param name="spareBytes">How much more of the disk it may take; null if that was not measured again.</param>
    public void SetLimits(long bytesMax, long? spareBytes)
    {
        (_bytesMax, _spareBytes) = (bytesMax, spareBytes ?? _spareBytes);
        // What the app writes is stored a second time, in the history.
        if (Shares && _isLogged)
            spareBytes = (spareBytes - PruneBytes - (2 * Usage.ManifestBytes) - UnreadBytes - Taken.Bytes) / 2;
        _files?.Quota = new(bytesMax, _files.Store.DiskBytes + spareBytes ?? _files.Quota.DiskBytes);
    }

    /// <summary>Whether the log may still lack the last change of damaged blocks, so that a rebuild would fail.
    /// </summary>
    public bool AwaitsRound(ExtentObject source) => IsAttached && source.ReadyAtRound > Store.Extents.Rounds;

    /// <summary>An export is one long request, and nobody can evict what it keeps. So it measures the disk, and leaves
    /// room for apps and histories.</summary>
    public bool HasRoomForExport() => DiskOf(_folder) is var disk && DiskPolicy.SpareBytes(DiskUse.NewData, disk)
        > (2 * DiskPolicy.CacheFloorBytes) + DiskPolicy.HeadroomOf(footprintBytes: 0, disk.Total);

    public void RequireBoundedLog()
    {
        if (UnreadBytes - SpareLogBytes > 2 * _bytesMax)
        {
            throw new DatabaseException(DatabaseFault.TooLarge,
                $"the app made {UnreadBytes >> 20} MiB of changes before its version took over; raise limits.volume");
        }
    }

    public FileOperations Clear()
    {
        _checkpoint.Delete();
        SetAside.Take(Content, isLastCopy: Shares && LastCopies.IsMarked(_folder));
        return Use(new(Content));
    }

    /// <summary>If a closed copy has an exact checkpoint, this drops the extents that were verified lately. The new
    /// checkpoint comes first, and loading it frees the space, so an interruption loses nothing.</summary>
    /// <param name="now">In seconds since 1970.</param>
    public void DropCache(long now)
    {
        if (!_checkpoint.IsExact || Load(static one => one.Base is not null, readsContent: false) is not { } checkpoint)
            return;
        var cached = Store.Extents.Objects.Values.Where(one => one.WasVerifiedWithin(ExtentObject.TrustedAge, now))
            .SelectMany(static one => one.Extents).Where(static one => one.IsPresent).ToList();
        Invariant.Require(!LastCopies.IsMarked(_folder), "a copy drops nothing while its history is damaged");
        cached.ForEach(one => Store.Extents.MarkAbsent(one));
        if (cached is not [] && TrySave(checkpoint))
            TakeOverFiles(Store);
    }

    /// <inheritdoc cref="IPageWriter.CloseGapsAsync"/>
    public void CloseGaps(DatabaseImage image) => Store.Gaps.Close(image, SetAside.Sums);

    /// <summary>Keeps the next process from trusting these files.</summary>
    public void Distrust() => _checkpoint.Delete();

    /// <inheritdoc cref="IVolumeFile.JudgeWritesAsync"/>
    public void JudgeWrites(Doubt doubt) => (Store.Doubtful ??= new(Store)).Judge(doubt);

    /// <inheritdoc cref="IVolumeFile.EndRescueAsync"/>
    public NamedFiles EndRescue(bool mends)
    {
        var (tree, doubtful) = (new VolumeTree(Files), Store.Doubtful ??= new(Store));
        if (mends)
            new TreeMender(tree, doubtful).Run();
        return tree.Name(doubtful.Find(), DoubtfulNamesMax);
    }

    public bool TryReuse(DatabaseImage image) => _files is not null ? IsAt(image)
        : _checkpoint.IsExact && Load(checkpoint => checkpoint.Position.Image == image) is not null;

    public VolumeCheckpoint? Resume()
    {
        var checkpoint = Load(static _ => true);
        if (checkpoint is null)
            Clear();
        return checkpoint;
    }

    public bool TrySave(VolumeCheckpoint checkpoint)
    {
        if (!IsAt(checkpoint.Position.Image) || Store.Extents.Unrepaired > 0)
            return false;
        if (checkpoint.Base is not null)
            SetAside.Protect();
        Content.Sync();
        _checkpoint.Save(checkpoint, Store);
        return true;
    }

    /// <exception cref="Refusal">The disk is full or has damaged the content. The copy is then fuzzy.</exception>
    public void Replay(ReadOnlySpan<byte> records)
    {
        Invariant.Require(UnreadBytes == 0, "no replay replaces changes that the log lacks");
        var (store, room) = (Store, _room ??= new(Store, () => DiskOf(_folder)));
        store.Extents.CachesProvisionally = true;
        try
        {
            store.Replay(records, afterRecord: room.Require);
        }
        finally
        {
            store.Extents.CachesProvisionally = false;
        }
    }

    /// <summary>Moves all records so far to <see cref="Taken"/>.</summary>
    public void TakeChanges(bool allowsBulk = false)
    {
        if (Taken.Bytes > 0)
            throw new InvalidOperationException("the previous changes were not read to their end");
        if (Shares)
            SetAside.Protect();
        OnVerified();
        _room = null;
        Store.Extents.Rounds++;
        Store.Settle();
        if (Store.Log is { } log)
            Store.Log = Taken.Begin(log, allowsBulk);
    }

    bool IsAt(DatabaseImage image)
    {
        if (Store.Settle().ToImage() != image || UnreadBytes + Taken.Bytes > 0)
            return false;
        OnVerified();
        return true;
    }

    /// <summary>Call this when the content is that of a position, so that no replay is under way.</summary>
    void OnVerified()
    {
        Store.Blocks.MayBeAhead = false;
        Store.Extents.KeepProvisional();
        Store.Extents.TrimSums();
    }

    /// <param name="readsContent">Otherwise only the metadata may be used.</param>
    VolumeCheckpoint? Load(Func<VolumeCheckpoint, bool> isWanted, bool readsContent = true)
    {
        var store = new VolumeStore(Content);
        try
        {
            if (_checkpoint.Load(store, isWanted) is not { } checkpoint)
                return null;
            if (TakeOverFiles(store) && (!readsContent || TrySurvey(store)))
            {
                Use(store);
                return checkpoint;
            }
        }
        catch (Exception damage) when (damage is InvalidDataException or IOException
            && DatabaseException.From(damage).Fault != DatabaseFault.NoSpace)
        {
            // A restore takes its place.
        }
        _diskFaults++;
        return null;
    }

    /// <summary>Hashes the dirty content, for which a checkpoint has only the sum of each file. Files that are ahead of
    /// it are taken as they are, since the replay that they need ends with the log's checksum.</summary>
    /// <returns>False if a file is not what an exact checkpoint says.</returns>
    bool TrySurvey(VolumeStore store)
    {
        store.Blocks.MayBeAhead = !_checkpoint.IsExact;
        foreach (var inode in store.Inodes.Where(static one => one.LocalBlocks > 0))
        {
            var cached = (inode.Extents ?? []).Where(static one => one.IsPresent).Sum(static one => one.Sum.Blocks);
            if (_checkpoint.IsExact && cached == inode.LocalBlocks)
                continue;
            var isDeleted = !_checkpoint.IsExact && !Content.Has(inode.Id);
            if (isDeleted)
                inode.Extents?.FindAll(static one => one.IsPresent).ForEach(store.Extents.Remove);
            var sum = store.Blocks.Survey(inode, hasFile: !isDeleted);
            if (_checkpoint.IsExact && sum != inode.Content)
                return false;
            store.SetContent(inode, sum);
        }
        return true;
    }

    /// <summary>Deletes what the checkpoint does not count as local.</summary>
    /// <returns>False if a file is missing.</returns>
    bool TakeOverFiles(VolumeStore store)
    {
        var stored = store.Inodes.Where(static inode => inode.LocalBlocks > 0).ToList();
        // The replay that an inexact checkpoint needs deletes the missing files again.
        if (!Content.Adopt([.. stored.Select(static inode => inode.Id)], _checkpoint.IsExact) && _checkpoint.IsExact)
            return false;
        var files = ContentFiles.At($"{_folder}/content");
        foreach (var extent in stored.Where(inode => inode.AbsentBlocks > 0 && files.Has(inode.Id))
            .SelectMany(static inode => ExtentTable.Absent(inode, 0, long.MaxValue)))
        {
            if (files.NextData(extent.Inode.Id, extent.From) < extent.To)
                files.PunchHole(extent.Inode.Id, extent.From, extent.Length);
        }
        files.CloseAll();
        return true;
    }

    FileOperations Use(VolumeStore store)
    {
        _files?.Store.Log?.Clear();
        Taken.Clear();
        store.Log = _isLogged ? new(OpenSpill) : null;
        (store.Extents.Fetch, store.Extents.ShouldCache) = (Fetch ?? store.Extents.Fetch, ShouldCache);
        store.Extents.FindPart = FindPart;
        (store.Extents.TrySalvage, store.Blocks.OnFault) = (SetAside.TryRead, () => _diskFaults++);
        _room = null;
        (_files, CanRepair) = (new(store, Now), false);
        SetLimits(_bytesMax, _spareBytes);
        return _files;
    }

    /// <summary>A tool reads each file only once, and so does a replay, unless its writes are scattered. The
    /// log may also have many changes of a bulk object's blocks, which its primary has made without cuts.</summary>
    bool ShouldCache(Extent extent)
        => (Store.IsReplaying ? extent.Source.IsRefetched || extent.Source.IsBulk : _isLogged)
            && Files.FreeOnDisk * VolumeState.BlockBytes > DiskPolicy.CacheFloorBytes / 2;

    void BeforeChange()
    {
        if (_files?.Store.IsReplaying == true)
            _checkpoint.MarkBehind();
        else
            _checkpoint.Delete();
    }

    public FileStream OpenSpill()
    {
        var file = File.Create($"{_folder}/unread");
        File.Delete(file.Name);
        return file;
    }
}
