using System.Globalization;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Query.Ports;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>Stores full blocks in <see cref="SegmentFile"/>s, with one sync for all pending writes. Deletion punches a
/// hole, so it needs no compaction and no free space. One thread makes all changes to the files.</summary>
sealed class BlobSegments : IDisposable
{
    readonly string _folder;
    readonly BlobDisk _disk;
    readonly Func<long, Exception?> _lackOfRoom;
    readonly WorkerThreads _thread = new("disk", 1);
    readonly BackgroundWork _work = new();
    readonly Task _loaded;

    readonly Lock _gate = new();
    readonly SegmentIndex _index;
    List<PendingBlock> _waiting = [];
    List<SegmentPlace> _deleted = [];
    bool _wasRebuilt, _isDamaged;

    // The rest belongs to the thread, which holds this lock while it works.
    readonly Lock _working = new();
    readonly Dictionary<int, int> _usedSlots = [];
    readonly HashSet<int> _faulty = [];
    int _newest, _nextSlot = SegmentFile.Slots;
    bool _isClosed;

    /// <param name="root">The blob folder.</param>
    /// <param name="lackOfRoom">Returns an error if the disk lacks space for that many bytes, otherwise null.</param>
    public BlobSegments(string root, BlobDisk disk, Func<long, Exception?> lackOfRoom, IndexStore indexes)
    {
        (_folder, _disk, _lackOfRoom) = (Path.Combine(root, SegmentFile.Folder), disk, lackOfRoom);
        _index = new SegmentIndex(indexes.Open(new IndexName("segments")), PathOf);
        _loaded = Directory.Exists(_folder) || _index.HasFile ? RunAsync(Load) : Task.CompletedTask;
    }

    /// <summary>Whether the disk has failed on a segment whose blocks were to be indexed.</summary>
    public bool HasUnreadFiles { get; private set; }

    static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    public static bool Fits(int length) => length is >= 1 << 20 and <= SegmentFile.SlotBytes;

    /// <summary>Stores a block, or refreshes its timestamp if an intact copy exists.</summary>
    /// <param name="isReadSoon">Whether to keep the bytes in the page cache.</param>
    public Task PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data, bool isReadSoon)
    {
        var block = new PendingBlock(new BlobHeader(hash, data.Length, Now), data, isReadSoon);
        lock (_gate)
        {
            _waiting.Add(block);
            if (_waiting.Count == 1)
                _work.Run(() => RunAsync(WriteWaiting));
        }
        return block.Stored.Task;
    }

    /// <returns>Null if the block is not here.</returns>
    public async ValueTask<int?> LengthAsync(Bytes32 hash) => (await FindAsync(hash))?.Length;

    /// <summary>Whether the start found no usable index of many blocks, or a segment missing or damaged.</summary>
    public ValueTask<bool> WasRebuiltAsync() => WithIndexAsync(() => _wasRebuilt);

    /// <summary>The whole block, unchecked; null when it is not here.</summary>
    public async ValueTask<byte[]?> ReadAsync(Bytes32 hash)
        => await LengthAsync(hash) is { } length && new byte[length] is var data && await ReadAsync(hash, 0, data) >= 0
            ? data : null;

    /// <summary>Reads from an offset. Returns the byte count, or -1 if the block is missing.</summary>
    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
    {
        while (await FindAsync(hash) is { Place: var place } row)
        {
            var read = await BlobFiles.ReadAsync(PathOf(place.Segment), SegmentFile.OffsetOf(place.Slot) + offset,
                destination[..(int)Math.Clamp(row.Length - offset, 0, destination.Length)]);
            // A slot that was freed meanwhile reads as zeros.
            if ((await FindAsync(hash))?.Place == place)
                return read;
        }
        return -1;
    }

    /// <summary>The space is freed in the background. After a crash before that, the block is back.</summary>
    public async ValueTask DeleteAsync(Bytes32 hash) => await WithIndexAsync(() => Release(_index.Remove(hash)));

    public ValueTask<List<StoredBlob>> ListAsync(byte first) => WithIndexAsync(() => _index.List(first)
        .Select(static one
            => new StoredBlob(one.Hash, one.Row.Length, TimeSpan.FromMilliseconds(Now - one.Row.GivenMs))).ToList());

    public ValueTask<(long Blobs, long Bytes)> CountAsync() => WithIndexAsync(() => _index.Totals);

    public void Dispose()
    {
        lock (_working)
        {
            FreeDeleted();
            if (_loaded.IsCompletedSuccessfully)
                CommitIndex();
            _isClosed = true;
            _index.Close();
        }
    }

    static bool IsDiskFault(Exception e) => e is IOException or UnauthorizedAccessException;

    Task RunAsync(Action work) => _thread.RunAsync(() =>
    {
        lock (_working)
        {
            RebuildIfDamaged();
            work();
            CommitIndex(onlyIfDue: true);
        }
    });

    async ValueTask<T> WithIndexAsync<T>(Func<T> use)
    {
        await _loaded;
        try
        {
            return WithIndex(use);
        }
        catch (IndexDamagedException)
        {
            await RunAsync(RebuildIfDamaged);
            return WithIndex(use);
        }
    }

    T WithIndex<T>(Func<T> use)
    {
        lock (_gate)
        {
            try
            {
                return use();
            }
            catch (IndexDamagedException)
            {
                _isDamaged = true;
                throw;
            }
        }
    }

    // Readers wait meanwhile. Blocks whose deletion was pending are back.
    void RebuildIfDamaged()
    {
        lock (_gate)
        {
            if (!_isDamaged || _isClosed)
                return;
            _index.Clear();
            _usedSlots.Clear();
            (_deleted, _nextSlot, _wasRebuilt) = ([], SegmentFile.Slots, true);
            ReadUnknownSegments();
            _isDamaged = false;
            CommitIndex();
        }
    }

    void CommitIndex(bool onlyIfDue = false)
    {
        lock (_gate)
        {
            try
            {
                if (!_isClosed && !_isDamaged && (!onlyIfDue || _index.IsCommitDue))
                    _index.Commit(_usedSlots, [.. _faulty, .. _deleted.Select(static place => place.Segment)]);
            }
            catch (IndexDamagedException)
            {
                _isDamaged = true;
            }
        }
    }

    string PathOf(int segment) => Path.Combine(_folder, $"{segment:D8}{SegmentFile.Extension}");

    ValueTask<SegmentRow?> FindAsync(Bytes32 hash) => WithIndexAsync(() => _index.Find(hash));

    // The later of two copies wins.
    void Index(BlobHeader block, SegmentPlace place) => WithIndex(() =>
    {
        var row = new SegmentRow(block.GivenMs, place, block.Length);
        return Release(_index.Find(block.Hash)?.Place.Segment > place.Segment ? row : _index.Put(block.Hash, row));
    });

    bool Release(SegmentRow? removed)
    {
        if (removed is { } row)
            FreeLater(row.Place);
        return removed is not null;
    }

    void FreeLater(SegmentPlace place)
    {
        lock (_gate)
        {
            _index.OnChanged(place.Segment);
            _deleted.Add(place);
            if (_deleted.Count == 1)
                _work.Run(() => RunAsync(FreeDeleted));
        }
    }

    void Load()
    {
        if (_isClosed)
            return;
        try
        {
            var (hadFile, isComplete) = WithIndex(() => (_index.HasFile, _index.Resume(_usedSlots)));
            ReadUnknownSegments();
            CommitIndex();
            _wasRebuilt = !isComplete || _faulty.Count > 0 || (!hadFile && _index.HasFile);
        }
        catch (IndexDamagedException)
        {
            RebuildIfDamaged();
        }
    }

    void ReadUnknownSegments()
    {
        var paths = Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*" + SegmentFile.Extension) : [];
        var numbers = paths.Select(static path => int.TryParse(
            Path.GetFileNameWithoutExtension(path), CultureInfo.InvariantCulture, out var number) ? number : 0);
        foreach (var segment in numbers.Where(static number => number > 0).Order())
        {
            _newest = Math.Max(_newest, segment);
            foreach (var (block, place) in _usedSlots.ContainsKey(segment) ? [] : Recover(segment))
                Index(block, place);
        }
    }

    List<(BlobHeader Block, SegmentPlace Place)> Recover(int segment)
    {
        var found = new List<(BlobHeader, SegmentPlace)>();
        try
        {
            using var file = SegmentFile.Open(PathOf(segment));
            var entries = file.ReadTable();
            // A slot counts until it proves to be deleted or empty, so a damaged table never costs its bytes.
            _usedSlots[segment] = SegmentFile.Slots;
            // Synced blocks come first, since they need no write that could fail.
            foreach (var (slot, header, isSynced) in entries.OrderBy(static entry => !entry.IsSynced))
            {
                if (header is not { } block)
                    continue;
                if (block.GivenMs == 0 || !(isSynced || BlobPack.HasHash(block.Hash, file.Read(slot, block.Length))))
                {
                    FreeLater(new SegmentPlace(segment, slot));
                    continue;
                }
                if (!isSynced)
                    _disk.Sync(file.Handle, PathOf(segment));
                found.Add((block, new SegmentPlace(segment, slot)));
                if (!isSynced)
                    file.MarkSynced(slot);
            }
            FreeEmpty(segment, file, entries);
        }
        catch (Exception e) when (IsDiskFault(e))
        {
            // The node reports the other blocks of this segment as missing, and fetches them again.
            _faulty.Add(segment);
            HasUnreadFiles = true;
        }
        return found;
    }

    /// <summary>A copy of the file may have filled its holes with zeros. Other bytes may have lost their entry.
    /// </summary>
    void FreeEmpty(int segment, SegmentFile file, List<SegmentEntry> entries)
    {
        foreach (var slot in Enumerable.Range(0, SegmentFile.Slots).Except(entries.Select(static one => one.Slot)))
        {
            if (!file.IsHole(slot))
            {
                if (!file.HasOnlyZeros(slot))
                    continue;
                _disk.TryPunchHole(file.Handle, SegmentFile.OffsetOf(slot), SegmentFile.SlotBytes);
            }
            _usedSlots[segment]--;
        }
        if (_usedSlots[segment] == 0)
            Free(segment, []);
    }

    void WriteWaiting()
    {
        List<PendingBlock> blocks;
        lock (_gate)
            (blocks, _waiting) = (_waiting, []);
        try
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            PendingBlock[] fresh = [.. blocks.Where(block => !TryKeep(block.Header))];
            if (fresh.Length > 0 && _lackOfRoom((long)fresh.Length * SegmentFile.SlotBytes) is { } lack)
                throw lack;
            while (fresh.Length > 0)
                fresh = fresh[Append(fresh)..];
            blocks.ForEach(static block => block.Stored.SetResult());
        }
        catch (Exception e)
        {
            blocks.ForEach(block => block.Stored.SetException(e));
        }
    }

    // Keeps an existing intact block, whatever the new bytes are. A corrupt one is repaired by writing it again.
    bool TryKeep(BlobHeader block)
    {
        if (WithIndex(() => _index.Find(block.Hash)) is not { } row)
            return false;
        try
        {
            using var file = SegmentFile.Open(PathOf(row.Place.Segment));
            if (!LiveSlotsOf(file).Contains(row.Place.Slot)
                || !BlobPack.HasHash(block.Hash, file.Read(row.Place.Slot, row.Length)))
                return false;
        }
        catch (Exception e) when (IsDiskFault(e))
        {
            return false;
        }
        return WithIndex(() => _index.Find(block.Hash) == row
            && _index.Put(block.Hash, row with { GivenMs = block.GivenMs }) is not null);
    }

    static IEnumerable<int> LiveSlotsOf(SegmentFile file)
        => file.ReadTable().Where(static entry => entry.Header?.GivenMs > 0).Select(static entry => entry.Slot);

    /// <returns>How many of the blocks fitted into the newest segment.</returns>
    int Append(PendingBlock[] blocks)
    {
        if (_nextSlot == SegmentFile.Slots || !File.Exists(PathOf(_newest)))
            CreateSegment();
        using var file = SegmentFile.Open(PathOf(_newest));
        var group = blocks.Zip(Enumerable.Range(_nextSlot, SegmentFile.Slots - _nextSlot)).ToList();
        _nextSlot += group.Count;
        _usedSlots[_newest] += group.Count;
        try
        {
            foreach (var (block, slot) in group)
                file.Write(slot, block.Header, block.Data.Span, block.IsReadSoon);
            _disk.Sync(file.Handle, PathOf(_newest));
            foreach (var (_, slot) in group)
                file.MarkSynced(slot);
        }
        catch
        {
            // After a failed sync, the next one of this file could succeed without having written its table.
            _nextSlot = SegmentFile.Slots;
            foreach (var (_, slot) in group)
                FreeLater(new SegmentPlace(_newest, slot));
            throw;
        }
        foreach (var (block, slot) in group)
        {
            Index(block.Header, new SegmentPlace(_newest, slot));
            if (!block.IsReadSoon)
                _disk.Forget(file.Handle, SegmentFile.OffsetOf(slot), SegmentFile.SlotBytes);
        }
        return group.Count;
    }

    void CreateSegment()
    {
        _nextSlot = SegmentFile.Slots;
        Directory.CreateDirectory(_folder);
        SegmentFile.Open(PathOf(++_newest), FileMode.CreateNew).Dispose();
        _disk.SyncName(PathOf(_newest));
        _disk.SyncName(_folder);
        (_usedSlots[_newest], _nextSlot) = (0, 0);
    }

    void FreeDeleted()
    {
        List<SegmentPlace> places;
        lock (_gate)
            (places, _deleted) = (_isClosed ? [] : _deleted, []);
        var segments = _usedSlots.Count;
        foreach (var slots in places.GroupBy(static place => place.Segment, static place => place.Slot))
        {
            try
            {
                Free(slots.Key, [.. slots]);
            }
            catch (Exception e) when (IsDiskFault(e))
            {
                // The next start finds the slots again.
                _faulty.Add(slots.Key);
            }
        }
        // The next start would take a deleted file for a lost one.
        if (_usedSlots.Count < segments)
            CommitIndex();
    }

    void Free(int segment, List<int> slots)
    {
        using var file = SegmentFile.Open(PathOf(segment));
        _usedSlots[segment] = _usedSlots.GetValueOrDefault(segment, SegmentFile.Slots) - slots.Count;
        // The count may come from the stored index, so the file must confirm it.
        if (_usedSlots[segment] == 0 && !LiveSlotsOf(file).Except(slots).Any())
        {
            _usedSlots.Remove(segment);
            _nextSlot = segment == _newest ? SegmentFile.Slots : _nextSlot;
            File.Delete(PathOf(segment));
            return;
        }
        slots.ForEach(file.MarkDeleted);
        // Otherwise a power loss could leave a live entry for a hole.
        _disk.Sync(file.Handle, PathOf(segment));
        foreach (var slot in slots)
        {
            if (_disk.TryPunchHole(file.Handle, SegmentFile.OffsetOf(slot), SegmentFile.SlotBytes))
                file.Clear(slot);
        }
    }

    sealed record PendingBlock(BlobHeader Header, ReadOnlyMemory<byte> Data, bool IsReadSoon)
    {
        public TaskCompletionSource Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
