namespace QuilActors.Sandbox.Volumes;

/// <summary>A store in a folder of the node, with its checkpoint and its unread records. It leaves the folder alone
/// until it is either loaded or used as an empty one. Not thread-safe.</summary>
sealed class LocalCopy
{
    /// <summary>Unread records may take twice the volume's limit, and this much.</summary>
    const long SpareLogBytes = 1 << 30;

    readonly string _folder;
    readonly bool _isLogged;
    readonly CheckpointFile _checkpoint;
    FileOperations? _files;
    long _bytesMax = VolumeState.DefaultBytesMax, _spareBytes = int.MaxValue;
    bool _isReplaying;

    public LocalCopy(string folder, bool isLogged)
    {
        (_folder, _isLogged, _checkpoint, Taken) = (folder, isLogged, new(folder), new(OpenSpill));
        Content = new($"{folder}/content", BeforeChange);
    }

    public ContentFiles Content { get; }

    public FileOperations Files => _files ?? Clear();

    public VolumeStore Store => Files.Store;

    /// <summary>The batch that is being read, which nothing else uses.</summary>
    public RecordQueue Taken { get; private set; }

    /// <summary>It takes effect with <see cref="SetLimits"/>.</summary>
    public bool KeepsExtended { get; set; }

    public long UnreadBytes => _files?.Store.Log?.Bytes ?? 0;

    public VolumeState Settle() => _files?.Store.Settle() ?? default;

    /// <param name="spareBytes">How much more of the disk it may take; null if that was not measured again.</param>
    public void SetLimits(long bytesMax, long? spareBytes)
    {
        (_bytesMax, _spareBytes) = (bytesMax, spareBytes ?? _spareBytes);
        _files?.KeepsExtended = KeepsExtended;
        _files?.Quota = new(bytesMax, _files.Store.DiskBytes + spareBytes ?? _files.Quota.DiskBytes);
    }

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
        Content.DeleteAll();
        return Use(new(Content));
    }

    /// <summary>Keeps the next process from trusting these files.</summary>
    public void Distrust() => _checkpoint.Delete();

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
        if (!IsAt(checkpoint.Position.Image))
            return false;
        Content.Sync();
        _checkpoint.Save(checkpoint, Store);
        return true;
    }

    /// <summary>No limit applies, since existing data may use the disk's reserve. The node checks first.</summary>
    public void Replay(ReadOnlySpan<byte> records)
    {
        if (UnreadBytes > 0)
            throw new InvalidOperationException("a copy with changes of its own cannot follow the log");
        _isReplaying = true;
        Store.Replay(records);
        _isReplaying = false;
    }

    /// <summary>Moves all records so far to <see cref="Taken"/>.</summary>
    public void TakeChanges()
    {
        if (Taken.Bytes > 0)
            throw new InvalidOperationException("the previous changes were not read to their end");
        Store.Settle();
        if (Store.Log is { } log)
            (Taken, Store.Log) = (log, Taken);
    }

    bool IsAt(DatabaseImage image) => Store.Settle().ToImage() == image && UnreadBytes + Taken.Bytes == 0;

    VolumeCheckpoint? Load(Func<VolumeCheckpoint, bool> isWanted)
    {
        var store = new VolumeStore(Content);
        if (_checkpoint.Load(store, isWanted) is not { } checkpoint)
            return null;
        var stored = store.Inodes.Where(static inode => inode.Content.Blocks > 0).ToList();
        // The replay that an inexact checkpoint needs deletes the missing files again.
        if (!Content.Adopt([.. stored.Select(static inode => inode.Id)], _checkpoint.IsExact) && _checkpoint.IsExact)
            return null;
        stored.ForEach(inode => inode.NeedsRehash = !_checkpoint.IsExact);
        Use(store);
        return checkpoint;
    }

    FileOperations Use(VolumeStore store)
    {
        _files?.Store.Log?.Clear();
        Taken.Clear();
        store.Log = _isLogged ? new(OpenSpill) : null;
        _files = new(store, static () => InodeAttributes.TimeOf(DateTime.UtcNow));
        SetLimits(_bytesMax, _spareBytes);
        return _files;
    }

    void BeforeChange()
    {
        if (_isReplaying)
            _checkpoint.MarkBehind();
        else
            _checkpoint.Delete();
    }

    FileStream OpenSpill()
    {
        var file = File.Create($"{_folder}/unread");
        File.Delete(file.Name);
        return file;
    }
}
