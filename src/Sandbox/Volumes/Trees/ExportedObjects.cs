namespace QuilActors.Sandbox.Volumes;

/// <summary>Keeps each object from its first use in an export to its last, so that it is fetched once however the
/// files are spread over the objects. What does not fit into memory waits on the disk, while that has room. Until it is
/// disposed, it stands between the store and its source of objects.</summary>
sealed class ExportedObjects : IDisposable
{
    const long MemoryBytes = 32 << 20;

    readonly Func<bool> _hasRoom;
    readonly ExtentTable _table;
    readonly Func<string, ObjectWrites> _fetch;
    readonly Func<Extent, bool> _shouldCache;

    /// <summary>By the keys of their objects: the absent extents of the files that are still to come.</summary>
    readonly Dictionary<string, HashSet<Extent>> _pending = [];

    /// <summary>The least recently used comes first.</summary>
    readonly OrderedDictionary<string, ObjectWrites> _held = [];
    readonly Dictionary<string, UnreadableExtentException> _lost = [];
    long _heldBytes;

    public ExportedObjects(VolumeStore store, IEnumerable<Inode> files, Func<bool> hasRoom)
    {
        (_hasRoom, _table) = (hasRoom, store.Extents);
        foreach (var extent in files.SelectMany(static file => ExtentTable.Absent(file, 0, long.MaxValue)))
            (_pending.TryGetValue(extent.Source.Key, out var set) ? set : _pending[extent.Source.Key] = []).Add(extent);
        FitIntoMemory = _pending.Keys.Sum(key => _table.Objects[key].Bytes.Records) <= MemoryBytes;
        _table.KeepProvisional();
        (_fetch, _shouldCache) = (_table.Fetch, _table.ShouldCache);
        (_table.Fetch, _table.ShouldCache, _table.CachesProvisionally) = (Fetch, static _ => false, true);
    }

    /// <summary>If so, the order of the files does not matter.</summary>
    public bool FitIntoMemory { get; }

    /// <summary>Fetches and verifies all that a file lacks.</summary>
    /// <returns>False if a part of it is lost.</returns>
    public bool TryPrepare(Inode file)
    {
        try
        {
            foreach (var extent in ExtentTable.Absent(file, 0, long.MaxValue).Where(static one => !one.IsPresent))
            {
                _table.Load(extent);
                Trim();
            }
            return true;
        }
        catch (UnreadableExtentException unreadable) when (unreadable.IsDamage)
        {
            return false;
        }
    }

    /// <summary>Gives up what was kept only for this file.</summary>
    public void Release(Inode file)
    {
        _table.DropProvisional(file);
        foreach (var extent in file.Extents ?? [])
        {
            if (!_pending.TryGetValue(extent.Source.Key, out var left) || (left.Remove(extent) && left.Count == 0))
                Forget(extent.Source.Key);
        }
    }

    /// <summary>Moves the oldest objects from memory to the disk. Without room there, they are fetched again.</summary>
    public void Trim()
    {
        while (_heldBytes > MemoryBytes && _held.GetAt(0) is var (key, writes))
        {
            foreach (var extent in (_hasRoom() ? _pending.GetValueOrDefault(key) : null) ?? [])
                _table.TryFill(extent, writes);
            Forget(key);
        }
    }

    public void Dispose()
    {
        _table.DropProvisional();
        (_table.Fetch, _table.ShouldCache, _table.CachesProvisionally) = (_fetch, _shouldCache, false);
    }

    void Forget(string key) => _heldBytes -= _held.Remove(key, out var writes) ? writes.RecordBytes : 0;

    /// <summary>It asks only once for a lost object, since each attempt can take a minute.</summary>
    ObjectWrites Fetch(string key)
    {
        if (_held.Remove(key, out var writes))
            return _held[key] = writes;
        try
        {
            writes = _held[key] = _lost.TryGetValue(key, out var earlier) ? throw earlier : _fetch(key);
            _heldBytes += writes.RecordBytes;
            return writes;
        }
        catch (UnreadableExtentException unreadable) when (unreadable.IsDamage)
        {
            _lost[key] = unreadable;
            throw;
        }
    }
}
