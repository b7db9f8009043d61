using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>A blob store in a folder. Small blobs are appended to packs (<c>packs/&lt;number&gt;.pack</c>), and full
/// blocks to segments; the others get a file each. A blob that already has its own file stays there.</summary>
sealed class BlobFolder : IBlobStore, IDisposable
{
    /// <summary>Disk space reserved for the journal, capped at a quarter of the disk; a blob that needs it fails with
    /// DiskFull.</summary>
    public const long ReserveBytes = DiskPolicy.ReserveBytes;

    /// <summary>The largest blob stored in a pack. A separate file costs a multiple of 4 KiB and more I/O.</summary>
    public const int SmallBytesMax = SmallBlob.BytesMax;

    /// <summary>The pause between blob counts, as a multiple of the time that a count takes.</summary>
    const int CountingShare = 20;

    /// <summary>Hashes are uniform, so this many files give the total of all within about 1 %.</summary>
    const int SampledFiles = 1 << 15;

    static readonly TimeSpan CountEvery = TimeSpan.FromSeconds(5);

    readonly string _root;
    readonly long _reserveBytes, _catchUpReserveBytes, _metadataReserveBytes;
    readonly BlobFiles _files;
    readonly BlobPacks _packs;
    readonly BlobSegments _segments;
    readonly BlobNotes _notes;
    readonly BlobDisk _disk;
    readonly SemaphoreSlim _counting = new(1);
    (long Blobs, long Bytes) _counted;
    long? _countedAt;
    TimeSpan _countAfter;
    BlobStaging? _staging;
    volatile bool _usesSegments, _lendsReserve;

    /// <param name="root">The folder; created if missing.</param>
    /// <param name="reserveBytes">Disk space to leave free; null for <see cref="ReserveBytes"/>.</param>
    /// <param name="forget">Optionally evicts a synced file that will not be read soon from the page cache.</param>
    /// <exception cref="IOException">The folder is in use by another process or cannot be read.</exception>
    public BlobFolder(string root, long? reserveBytes = null, Action<SafeFileHandle>? forget = null)
        : this(root, new BlobDisk { Forget = (file, _, _) => forget?.Invoke(file) }, reserveBytes)
    {
    }

    internal BlobFolder(string root, BlobDisk disk, long? reserveBytes = null)
    {
        (_root, _disk) = (Path.GetFullPath(root), disk);
        _files = new BlobFiles(_root, LackOfRoom, file => disk.Forget(file, 0, 0));
        var diskBytes = new DriveInfo(_root).TotalSize;
        _reserveBytes = reserveBytes ?? DiskPolicy.ReserveOf(DiskUse.NewData, diskBytes);
        _catchUpReserveBytes = reserveBytes ?? DiskPolicy.ReserveOf(DiskUse.CatchUp, diskBytes);
        _metadataReserveBytes = reserveBytes / 2 ?? DiskPolicy.ReserveOf(DiskUse.Metadata, diskBytes);
        var indexes = disk.OpenIndexes(Path.Combine(_root, "index"));
        _packs = new BlobPacks(Path.Combine(_root, "packs"), LackOfRoom, TimeProvider.System, disk, indexes);
        _segments = new BlobSegments(_root, disk, LackOfRoom, indexes);
        _notes = new BlobNotes(Path.Combine(_root, "notes"), LackOfRoom);
    }

    bool IBlobStore.CanStage => Staging is not null;

    bool IBlobStore.LendsReserve { get => _lendsReserve; set => _lendsReserve = value; }

    /// <summary>A loan leaves room for the indexes, which deleting needs.</summary>
    long KeptBytes => _lendsReserve ? _metadataReserveBytes + (_reserveBytes / 16) : _reserveBytes;

    BlobStaging? Staging => _staging is { HasFailed: false } staging ? staging : null;

    /// <summary>Restores the blobs that only the journal has kept. Call it before any other use.</summary>
    /// <param name="time">Schedules the checkpoints.</param>
    /// <returns>False if the disk refused them, so that they remain only in the journal.</returns>
    internal async Task<bool> RecoverAsync(IBlobLog log, TimeProvider? time = null)
    {
        _staging?.Dispose();
        _staging = new BlobStaging(_packs, log, time ?? TimeProvider.System);
        await _staging.RecoverAsync();
        return !_staging.HasFailed;
    }

    /// <summary>From now on, full blocks go into segments if the disk can punch holes. Segments are always read.
    /// The node's journal must record the floor before the first block, to lock out programs that do not.</summary>
    internal void UseSegments() => _usesSegments = CanPunchHoles();

    public ValueTask PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
        => BlobPack.HasHash(hash, data.Span) ? PutAsync(hash, data, isReadSoon: false) : throw Mismatch(hash);

    // Packs and segments check the space for many blobs at once, so this one gets a file of its own.
    async ValueTask<bool> IBlobStore.TryPutInReserveAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
    {
        if (!BlobPack.HasHash(hash, data.Span))
            throw Mismatch(hash);
        try
        {
            await _files.PutAsync(hash, data, isReadSoon: false, borrowedBytes: KeptBytes - _catchUpReserveBytes);
            return true;
        }
        catch (Exception e) when (e is BlobStoreException { Fault: BlobFault.DiskFull } || DiskFull.Is(e))
        {
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Fault(hash, e);
        }
    }

    public ValueTask PutOwnAsync(Bytes32 hash, ReadOnlyMemory<byte> data) => PutAsync(hash, data, isReadSoon: true);

    // Hashing a small blob costs little, so packs only ever receive checked bytes.
    ValueTask IBlobStore.PutVerifiedAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
        => data.Length > SmallBytesMax ? PutAsync(hash, data, isReadSoon: false) : PutAsync(hash, data);

    async ValueTask IBlobStore.StageAsync(IReadOnlyList<SmallBlob> blobs, bool usesReserve)
    {
        if (Staging is not { } staging)
        {
            await Task.WhenAll(blobs.Select(blob => PutOwnAsync(blob.Hash, blob.Data).AsTask()));
            return;
        }
        if (blobs.Where(blob => _packs.Find(blob.Hash) is null).ToList() is not [var first, ..] fresh)
            return;
        try
        {
            var borrowed = usesReserve ? KeptBytes - _metadataReserveBytes : 0;
            if (LackOfRoom(fresh.Sum(static blob => blob.Data.Length) - borrowed) is { } lack)
                throw lack;
            await staging.StageAsync(fresh);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            throw Fault(first.Hash, e);
        }
    }

    bool IBlobStore.HasUnreadFiles => _packs.HasUnreadFiles || _segments.HasUnreadFiles;

    async ValueTask<bool> IBlobStore.MayHaveLostBlobsAsync() => _packs.WasRebuilt || await _segments.WasRebuiltAsync();

    public async ValueTask<bool> ContainsAsync(Bytes32 hash)
        => _packs.Find(hash) is not null || await _segments.LengthAsync(hash) is not null || _files.Contains(hash);

    public async ValueTask<byte[]?> GetAsync(Bytes32 hash)
    {
        var data = await Reading(hash, async ()
            => await _packs.ReadAsync(hash) ?? await _segments.ReadAsync(hash) ?? await _files.ReadAsync(hash));
        return data is null || BlobPack.HasHash(hash, data) ? data : throw Damaged(hash);
    }

    public async ValueTask<bool> GetAsync(Bytes32 hash, Memory<byte> destination)
    {
        var read = await ReadAsync(hash, 0, destination);
        if (read < 0)
            return false;
        return read == destination.Length && BlobPack.HasHash(hash, destination.Span) ? true : throw Damaged(hash);
    }

    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
        => await Reading(hash, async ()
            => await _packs.ReadAsync(hash, offset, destination) is >= 0 and var small ? small
            : await _segments.ReadAsync(hash, offset, destination) is >= 0 and var full ? full
            : await _files.ReadAsync(hash, offset, destination));

    public async ValueTask DeleteAsync(Bytes32 hash)
    {
        try
        {
            if (DeletionHold.IsHeld(_root) || _packs.Delete(hash))
                return;
            await _segments.DeleteAsync(hash);
            if (_files.Contains(hash))
                _files.Delete(hash);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Fault(hash, e);
        }
    }

    public async ValueTask<IReadOnlyList<StoredBlob>> ListAsync(byte first)
        => [.. await ListAsync(first, withPacks: true), .. await _segments.ListAsync(first)];

    async ValueTask<IReadOnlyList<StoredBlob>> ListAsync(byte first, bool withPacks)
    {
        try
        {
            return await Task.Run(() => (StoredBlob[])[.. withPacks ? _packs.List(first) : [], .. _files.List(first)]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BlobStoreException(BlobFault.Io, $"{_root}: {e.Message}", e);
        }
    }

    public async ValueTask<DiskSpace> SpaceAsync()
    {
        await _counting.WaitAsync();
        try
        {
            var began = TimeProvider.System.GetTimestamp();
            if (_countedAt is not { } at || TimeProvider.System.GetElapsedTime(at, began) >= _countAfter)
            {
                var (packed, full) = (_packs.Totals, await _segments.CountAsync());
                var loose = await CountFilesAsync(SampledFiles);
                _counted = (packed.Blobs + full.Blobs + loose.Blobs, packed.Bytes + full.Bytes + loose.Bytes);
                _countedAt = TimeProvider.System.GetTimestamp();
                var took = TimeProvider.System.GetElapsedTime(began) * CountingShare;
                _countAfter = took > CountEvery ? took : CountEvery;
            }
            var drive = new DriveInfo(_root);
            return new DiskSpace(drive.AvailableFreeSpace, drive.TotalSize, _counted.Blobs, _counted.Bytes);
        }
        finally
        {
            _counting.Release();
        }
    }

    /// <summary>Counts the blobs that have a file of their own, and extrapolates beyond the sample.</summary>
    internal async Task<(long Blobs, long Bytes)> CountFilesAsync(int sample)
    {
        const int Prefixes = byte.MaxValue + 1;
        var (blobs, bytes, listed) = (0L, 0L, 0);
        for (; listed < Prefixes && blobs < sample; listed++)
        {
            var files = await ListAsync((byte)listed, withPacks: false);
            (blobs, bytes) = (blobs + files.Count, bytes + files.Sum(static file => file.Length));
        }
        return (blobs * Prefixes / listed, bytes * Prefixes / listed);
    }

    public async ValueTask KeepNoteAsync(string name, ReadOnlyMemory<byte> note)
        => await Noting(name, async () =>
        {
            await _notes.KeepAsync(name, note);
            return true;
        });

    public async ValueTask<byte[]?> NoteAsync(string name) => await Noting(name, () => _notes.ReadAsync(name));

    public void Dispose()
    {
        _staging?.Dispose();
        _packs.Dispose();
        _segments.Dispose();
        _counting.Dispose();
    }

    async ValueTask PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data, bool isReadSoon)
    {
        Exception? fault = null;
        try
        {
            if (data.Length is > 0 and <= SmallBytesMax && !_files.Contains(hash))
                fault = await _packs.PutAsync(hash, data);
            else if (BlobSegments.Fits(data.Length)
                && (await _segments.LengthAsync(hash) is not null || (_usesSegments && !_files.Contains(hash))))
                await _segments.PutAsync(hash, data, isReadSoon);
            else
                await _files.PutAsync(hash, data, isReadSoon);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            fault = e;
        }
        if (fault is not null)
            throw fault as BlobStoreException ?? Fault(hash, fault);
    }

    bool CanPunchHoles()
    {
        try
        {
            using var probe = File.OpenHandle(Path.Combine(_root, "tmp", "probe"), FileMode.Create, FileAccess.Write,
                options: FileOptions.DeleteOnClose);
            return _disk.TryPunchHole(probe, 0, SegmentFile.SlotBytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    static BlobStoreException Mismatch(Bytes32 hash)
        => new(BlobFault.Integrity, $"the data of blob {hash} does not match its hash");

    BlobStoreException? LackOfRoom(long bytes)
        => new DriveInfo(_root).AvailableFreeSpace >= bytes + KeptBytes ? null : new BlobStoreException(
            BlobFault.DiskFull,
            $"the disk of {_root} is full: {_reserveBytes >> 20} MiB are kept free for the journal");

    async ValueTask<T> Reading<T>(Bytes32 hash, Func<ValueTask<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Fault(hash, e);
        }
    }

    async Task<T> Noting<T>(string name, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BlobStoreException(DiskFull.Is(e) ? BlobFault.DiskFull : BlobFault.Io,
                $"note {name} in {_root}: {e.Message}", e);
        }
    }

    static BlobStoreException Damaged(Bytes32 hash) => new(BlobFault.Integrity, $"blob {hash} is damaged on disk");

    BlobStoreException Fault(Bytes32 hash, Exception e)
        => DiskFull.Is(e)
            ? new BlobStoreException(BlobFault.DiskFull, $"the disk of {_root} is full", e)
            : new BlobStoreException(BlobFault.Io, $"blob {hash.ToShortString()} in {_root}: {e.Message}", e);
}
