using System.Globalization;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>A log-structured store for small blobs. Pending writes are appended to the newest pack in a group commit.
/// Deletion marks a record; once a quarter of a pack is deleted, compaction moves its live blobs to the newest pack.
/// </summary>
sealed class BlobPacks : IDisposable
{
    /// <summary>The size at which a new pack is started.</summary>
    public const long PackBytesMax = 32 << 20;

    /// <summary>The delay before compaction, because deletions come in bursts.</summary>
    public static readonly TimeSpan CompactionDelay = TimeSpan.FromSeconds(10);

    /// <summary>Less garbage than this is not worth compacting, unless it is the whole pack.</summary>
    const long DeletedBytesMin = 256 << 10;
    const int MovedAtOnce = 64;

    readonly string _folder;
    readonly Func<long, Exception?> _lackOfRoom;
    readonly TimeProvider _time;
    readonly ITimer _compactionTimer;
    readonly Lock _gate = new();
    readonly SemaphoreSlim _writing = new(1);
    readonly List<PendingBlobWrite> _waiting = [];
    readonly List<BlobPack> _packs = [];
    readonly PackIndex _index;
    readonly BlobDisk _disk;
    int _number;
    readonly BackgroundWork _work = new();

    /// <summary>The newest pack, if it has records that are not synced. No other pack has any.</summary>
    BlobPack? _unsynced;
    bool _hasSyncFailed;
    bool _isCompactionScheduled;
    bool _isClosed;

    /// <param name="folder">Created if missing.</param>
    /// <param name="lackOfRoom">Returns an error if the disk lacks space for that many bytes, otherwise null.</param>
    /// <param name="time">The clock for blob timestamps.</param>
    /// <param name="indexes">Null to keep the index in memory.</param>
    public BlobPacks(string folder, Func<long, Exception?> lackOfRoom, TimeProvider time, BlobDisk? disk = null,
        IndexStore? indexes = null)
    {
        (_folder, _lackOfRoom, _time, _disk) = (folder, lackOfRoom, time, disk ?? new BlobDisk());
        _compactionTimer = time.CreateTimer(
            _ => _work.Run(CompactAsync), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Directory.CreateDirectory(folder);
        // The packs' locks keep a second process away from the index.
        _packs.AddRange(Directory.GetFiles(folder, "*.pack").Order(StringComparer.Ordinal)
            .Select(path => BlobPack.Open(path, _disk.ReadPack)));
        _index = new PackIndex((indexes ?? IndexStore.InMemory).Open(new IndexName("packs")));
        foreach (var pack in _packs)
        {
            _number = int.Parse(Path.GetFileNameWithoutExtension(pack.Path), CultureInfo.InvariantCulture);
            _index.Add(_number, pack);
        }
        _index.Load();
        // The last process may have ended before it synced.
        _unsynced = _packs.LastOrDefault();
        CommitIndex();
        if (_packs.Exists(NeedsCompaction))
            ScheduleCompaction();
    }

    public (long Blobs, long Bytes) Totals
    {
        get
        {
            lock (_gate)
                return (_index.Count, _index.Bytes);
        }
    }

    public bool HasUnreadFiles
    {
        get
        {
            lock (_gate)
                return _packs.Exists(static pack => pack.HasUnreadPart);
        }
    }

    /// <inheritdoc cref="PackIndex.WasRebuilt"/>
    public bool WasRebuilt => _index.WasRebuilt;

    long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public BlobLocation? Find(Bytes32 hash)
    {
        lock (_gate)
            return _index.Find(hash)?.Place;
    }

    /// <summary>Stores a blob, or refreshes its timestamp if it exists.</summary>
    /// <returns>The error, or null once the blob is durable.</returns>
    public async Task<Exception?> PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
    {
        var isWhole = false;
        try
        {
            isWhole = await ReadAsync(hash) is { } known && BlobPack.HasHash(hash, known);
        }
        catch (IOException)
        {
            // A new record takes the place of one that cannot be read.
        }
        return isWhole && await TrySyncAsync() && Touch(hash)
            ? null : await StoreAsync(new PendingBlobWrite(hash, data, Now, From: null));
    }

    /// <summary>Appends blobs on the calling thread, without a sync or a check of the free space.</summary>
    /// <param name="log">Receives them before anybody can find them here.</param>
    public async ValueTask StageAsync(IReadOnlyList<SmallBlob> blobs, IBlobLog? log)
    {
        await _writing.WaitAsync();
        try
        {
            var writes = blobs.Select(blob => new PendingBlobWrite(blob.Hash, blob.Data, Now, From: null)).ToList();
            Append(writes, () => writes.ForEach(write => log?.Add(write.Data)));
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <returns>Whether all blobs that were ever staged are durable in the packs.</returns>
    public async Task<bool> TrySyncAsync()
    {
        await _writing.WaitAsync();
        try
        {
            if (_unsynced is not null)
                await Task.Run(Sync).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return !_hasSyncFailed;
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>The whole blob, unchecked; null when it is not here.</summary>
    public async ValueTask<byte[]?> ReadAsync(Bytes32 hash)
    {
        if (Find(hash) is not { } place)
            return null;
        var data = new byte[place.Length];
        return await ReadAsync(hash, 0, data) < 0 ? null : data;
    }

    /// <summary>Reads from an offset. Returns the byte count, or -1 if the blob is missing.</summary>
    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
    {
        while (Find(hash) is { } place)
        {
            try
            {
                return await place.Pack.ReadAsync(place, offset, destination);
            }
            catch (ObjectDisposedException) when (Find(hash) != place)
            {
                // Compaction just moved it to another pack.
            }
        }
        return -1;
    }

    /// <returns>Whether it was here.</returns>
    public bool Delete(Bytes32 hash)
    {
        lock (_gate)
        {
            if (_index.Remove(hash) is not { } place)
                return false;
            place.Pack.MarkDeleted(place);
            if (NeedsCompaction(place.Pack) || _index.IsCommitDue)
                ScheduleCompaction();
            return true;
        }
    }

    public List<StoredBlob> List(byte first)
    {
        var now = Now;
        return BlobsLike(first).ConvertAll(one
            => new StoredBlob(one.Hash, one.Blob.Place.Length, TimeSpan.FromMilliseconds(now - one.Blob.GivenMs)));
    }

    /// <summary>Compacts packs with too much garbage. Retries later if their live blobs cannot be moved.</summary>
    public async Task CompactAsync()
    {
        while (!_work.IsStopped && await RetireOneAsync() is { } pack)
        {
            foreach (var some in BlobsIn(pack).Chunk(MovedAtOnce).Concat(BlobsLeftIn(pack).Chunk(MovedAtOnce)))
            {
                var faults = await Task.WhenAll(some.Select(one => MoveAsync(one.Hash, one.Blob)));
                if (!Array.Exists(faults, static fault => fault is not null))
                    continue;
                _compactionTimer.Change(CompactionDelay, Timeout.InfiniteTimeSpan);
                return;
            }
            await TrySyncAsync();
            await RemoveAsync(pack);
        }
    }

    public void Dispose()
    {
        _work.Stop();
        _compactionTimer.Dispose();
        _writing.Wait();
        CommitIndex();
        lock (_gate)
        {
            _isClosed = true;
            _index.Close();
            _packs.ForEach(static pack => pack.Dispose());
        }
        _writing.Release();
    }

    List<(Bytes32 Hash, PackedBlob Blob)> BlobsLike(byte first)
    {
        lock (_gate)
            return _index.List(first);
    }

    // Returns false if the blob was deleted concurrently.
    bool Touch(Bytes32 hash)
    {
        lock (_gate)
            return _index.Find(hash) is { } blob && _index.Put(hash, blob with { GivenMs = Now }) is not null;
    }

    // The caller holds the write lock. The index may cover only records that a power loss cannot take away.
    void CommitIndex(bool onlyIfDue = false)
    {
        lock (_gate)
        {
            if (_isClosed || _hasSyncFailed || !(onlyIfDue ? _index.IsCommitDue : _index.IsWorthKeeping))
                return;
        }
        try
        {
            Sync();
            lock (_gate)
                _index.Commit();
        }
        catch (IOException)
        {
            // The next start reads more records.
        }
    }

    async Task<Exception?> StoreAsync(PendingBlobWrite arrival)
    {
        lock (_gate)
            _waiting.Add(arrival);
        await _writing.WaitAsync();
        try
        {
            // Group commit: the first writer stores all pending blobs.
            if (!arrival.IsOver)
                await Task.Run(StoreWaiting);
        }
        finally
        {
            _writing.Release();
        }
        return arrival.Fault;
    }

    void StoreWaiting()
    {
        List<PendingBlobWrite> arrivals;
        lock (_gate)
        {
            arrivals = [.. _waiting];
            _waiting.Clear();
        }
        // Compaction is exempt from the space check, because it frees more than it writes.
        if (_lackOfRoom(arrivals.Sum(static arrival => arrival.From is null ? arrival.Data.Length : 0L)) is { } lack)
        {
            foreach (var refused in arrivals.Where(static arrival => arrival.From is null))
                refused.End(lack);
            arrivals.RemoveAll(static arrival => arrival.IsOver);
        }
        try
        {
            if (arrivals.Count > 0)
                Append(arrivals, Sync);
            arrivals.ForEach(static arrival => arrival.End(null));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            arrivals.ForEach(arrival => arrival.End(e));
        }
    }

    void Sync()
    {
        try
        {
            Interlocked.Exchange(ref _unsynced, null)?.Sync(_disk);
        }
        catch
        {
            // The system may have dropped the pages, so that a later sync succeeds without them.
            _hasSyncFailed = true;
            throw;
        }
    }

    /// <param name="protect">Syncs or logs the records before they are indexed.</param>
    void Append(List<PendingBlobWrite> arrivals, Action protect)
    {
        var pack = _unsynced = Newest();
        var offset = pack.End;
        pack.Append([.. arrivals.SelectMany(static arrival
            => BlobPack.Record(arrival.Hash, arrival.Data, arrival.GivenMs))]);
        protect();
        var deleted = new List<BlobLocation>();
        lock (_gate)
        {
            foreach (var arrival in arrivals)
            {
                var place = new BlobLocation(pack, offset, arrival.Data.Length);
                offset += place.RecordBytes;
                // The blob was deleted or stored again while compaction was moving it.
                if (arrival.From is { } from && Find(arrival.Hash) != from)
                    deleted.Add(place);
                else if (_index.Put(arrival.Hash, new PackedBlob(place, arrival.GivenMs)) is { } before)
                    deleted.Add(before);
            }
        }
        // A record must not be deleted before the one that replaces it is durable.
        if (deleted.Count > 0)
            Sync();
        deleted.ForEach(static place => place.Pack.MarkDeleted(place));
        CommitIndex(onlyIfDue: true);
    }

    BlobPack Newest()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        lock (_gate)
        {
            if (_packs.Count > 0 && _packs[^1] is { IsRetired: false, End: < PackBytesMax } newest)
                return newest;
        }
        Sync();
        var path = Path.Combine(_folder, $"{++_number:D8}.pack");
        var pack = BlobPack.Open(path, _disk.ReadPack);
        _disk.SyncName(path);
        lock (_gate)
        {
            _packs.Add(pack);
            _index.Add(_number, pack);
        }
        return pack;
    }

    void ScheduleCompaction()
    {
        if (_isCompactionScheduled)
            return;
        _isCompactionScheduled = true;
        _compactionTimer.Change(CompactionDelay, Timeout.InfiniteTimeSpan);
    }

    static bool NeedsCompaction(BlobPack pack)
    {
        var deleted = pack.End - pack.LiveBytes;
        return deleted > 0 && !pack.HasUnreadPart
            && (pack.LiveBytes == 0 || (deleted >= DeletedBytesMin && deleted >= pack.End / 4));
    }

    // Holds the write lock, so nothing is appended afterwards. The emptiest pack goes first to free space for the rest.
    async Task<BlobPack?> RetireOneAsync()
    {
        await _writing.WaitAsync();
        try
        {
            CommitIndex(onlyIfDue: true);
            lock (_gate)
            {
                var pack = _isClosed ? null : _packs.Where(NeedsCompaction).MinBy(static pack => pack.LiveBytes);
                _isCompactionScheduled = pack is not null;
                pack?.IsRetired = true;
                return pack;
            }
        }
        finally
        {
            _writing.Release();
        }
    }

    // The pack itself says what must be kept. Only a record with a damaged header needs a search of the index.
    IEnumerable<(Bytes32 Hash, PackedBlob Blob)> BlobsIn(BlobPack pack)
    {
        foreach (var (hash, place, givenMs) in pack.RecordsBefore(pack.End))
        {
            PackedBlob? live;
            lock (_gate)
                live = _index.Reconcile(hash, new PackedBlob(place, givenMs));
            if (live is { } blob)
                yield return (hash, blob);
        }
    }

    IEnumerable<(Bytes32 Hash, PackedBlob Blob)> BlobsLeftIn(BlobPack pack) => Enumerable.Range(0, byte.MaxValue + 1)
        .TakeWhile(_ => pack.LiveBytes > 0).SelectMany(first => BlobsLike((byte)first))
        .Where(one => one.Blob.Place.Pack == pack);

    async Task<Exception?> MoveAsync(Bytes32 hash, PackedBlob blob)
    {
        var data = new byte[blob.Place.Length];
        try
        {
            await blob.Place.Pack.ReadAsync(blob.Place, 0, data);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return e;
        }
        if (BlobPack.HasHash(hash, data))
            return await StoreAsync(new PendingBlobWrite(hash, data, blob.GivenMs, blob.Place));
        // The blob is corrupt. Readers will fetch it from another replica.
        if (Find(hash) == blob.Place)
            Delete(hash);
        return null;
    }

    async Task RemoveAsync(BlobPack pack)
    {
        // The next start tries again.
        if (pack.HasUnreadPart)
            return;
        await _writing.WaitAsync();
        try
        {
            lock (_gate)
            {
                _packs.Remove(pack);
                _index.Remove(pack);
            }
            // An index that names a missing pack would be rebuilt.
            CommitIndex();
            pack.Delete();
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>A pending write to a pack.</summary>
    /// <param name="Hash">Its name.</param>
    /// <param name="Data">Its bytes.</param>
    /// <param name="GivenMs">When it was put, in Unix milliseconds.</param>
    /// <param name="From">Its current location, if compaction is moving it.</param>
    sealed record PendingBlobWrite(Bytes32 Hash, ReadOnlyMemory<byte> Data, long GivenMs, BlobLocation? From)
    {
        public bool IsOver { get; private set; }

        public Exception? Fault { get; private set; }

        public void End(Exception? fault) => (IsOver, Fault) = (true, fault);
    }
}
