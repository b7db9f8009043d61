using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Host.Apps;

/// <summary>Follows the commits of other processes to a SQLite database, and never takes the write lock. Nobody can
/// checkpoint later frames, so the state that it last saw stays readable: each page is either in a frame that
/// cannot be overwritten, or in the main file. It keeps no pages in memory, but their hashes, by which it verifies
/// every page that it reads.</summary>
sealed class WalTailer : IDisposable
{
    /// <summary>Below 1,000, where SQLite begins to attempt a checkpoint after each commit.</summary>
    const int CheckpointFrames = 800;

    /// <summary>The most that is copied while transactions wait.</summary>
    const int QuiescedBytesMax = 32 << 20, BarrierBytesMax = 128 << 20;
    const int CatchUpsMax = 4;

    static readonly TimeSpan PinWaitMax = TimeSpan.FromSeconds(30);

    /// <summary>A file system's clock is coarse, so a younger stamp may stay the same after a write.</summary>
    static readonly TimeSpan StampSettles = TimeSpan.FromSeconds(1);

    readonly List<SharedFile> _files = [];
    readonly SharedFile _main, _log, _shared;
    readonly WalIndex _index;
    readonly WalFile _wal;
    readonly long _bytesMax;

    /// <summary>As of the last scan.</summary>
    readonly PageHashes _hashes;

    /// <summary>New pages that SQLite has not written. They are free, so any content is right.</summary>
    readonly HashSet<int> _unwritten = [];
    readonly byte[] _page;

    /// <summary>The newest frame of each page that is not in the main file yet.</summary>
    Dictionary<int, uint> _frames = [];
    HashSet<int> _changed = [];
    WalHeader _seen;
    uint _backfilled;
    bool _wasHeldUp;
    FileStamp? _mainStamp, _logStamp;
    MainFileSnapshot? _snapshot;

    /// <summary>The frames that the app may copy to the main file; null unless it is checkpointing.</summary>
    uint? _unpinnedAt;

    /// <summary>The state on which a slow writer has begun, whose commit the next checkpoint follows.</summary>
    WalHeader? _barrierAt;

    /// <param name="known">The pages that need not be reported as changed.</param>
    /// <param name="knownStamp">While the main file has this stamp, it must have those pages.</param>
    public WalTailer(string path, long bytesMax, TimeSpan lockWait, PageHashes known, FileStamp? knownStamp)
    {
        // The connection keeps the three files alive until they are locked here.
        using var connection = WalMode.Enter(path, lockWait);
        try
        {
            (_main, _log, _shared, _bytesMax) = (Open(path), Open(path + "-wal"), Open(path + "-shm"), bytesMax);
            _index = new(_shared);
            if (!_main.TryLock(LockKind.Shared, SqliteFormat.SharedLockStart, SqliteFormat.SharedLockLength)
                || !_index.TryPin(PinWaitMax))
                throw WalMode.Locked();
            _mainStamp = _main.Stamp();
            (PageSize, PageCount) = SqliteFormat.SizeOf(_main.Handle);
            (_wal, _hashes, _page) = (new(_log.Handle, PageSize), known.Copy(), new byte[PageSize]);
            if (_mainStamp != knownStamp)
                AdoptMainFile();
            else if (PageSize != known.Image.PageSize)
                throw DatabaseException.WrongBytes();
            // If the log restarts between these reads, the next scan sees another salt and begins anew.
            var header = _index.ReadHeader();
            _seen = header with { Frames = _backfilled = Math.Min(header.Frames, _index.Backfilled) };
            Scan();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public int PageSize { get; }

    public int PageCount { get; private set; }

    public long WalBytes => (long)(_seen.Frames - _backfilled) * PageSize;

    public bool IsCheckpointed => _frames.Count == 0 && _unpinnedAt is null;

    /// <summary>Whether <see cref="ServeAppCheckpoint"/> has work.</summary>
    public bool HasAppCheckpoint => _unpinnedAt is not null || (!IsCheckpointed && _index.HasBlockingCheckpoint);

    /// <summary>Whether <see cref="TryCheckpoint"/> waits for a commit, and must be called in each round.</summary>
    public bool AwaitsWriter => _barrierAt is not null;

    /// <summary>As of the last poll. Call <see cref="VerifyMainFile"/> then.</summary>
    public bool IsMainFileTouched { get; private set; }

    public bool IsCheckpointDue => _seen.Frames - _backfilled >= CheckpointFrames || PendingBytes > QuiescedBytesMax;

    long PendingBytes => (long)_frames.Count * PageSize;

    /// <summary>Whether there are changes to take. It also verifies that none can have bypassed the log.</summary>
    public bool Poll()
    {
        if (_main.Stamp() is not { } main || _log.Stamp() is not { } log || _shared.Stamp() is null)
        {
            throw DatabaseException.Unreplicable("the app deleted or replaced the file, its -wal or its -shm; "
                + "do that in the release command, or use `quil app db import`; if it did not, check the disk");
        }
        _index.WatchReaders();
        IsMainFileTouched = _unpinnedAt is null && main != _mainStamp;
        RequireWalWithinLimit(log.Bytes);
        var header = _index.ReadHeader();
        if (log != _logStamp)
            RequireNoHiddenCommit(header, log);
        return _changed.Count > 0 || header != _seen || IsMainFileTouched || HasAppCheckpoint || AwaitsWriter;
    }

    /// <summary>Accepts a new time of modification if the content is the same. A program that bypasses the log changes
    /// the size, the header in the first page, or most pages. Any other difference counts as the disk's.</summary>
    public void VerifyMainFile()
    {
        var stamp = _main.Stamp();
        if (stamp?.Bytes != _mainStamp?.Bytes)
            throw DatabaseException.WrittenDirectly();
        var wrong = Enumerable.Range(1, PageCount).Where(number => !TryReadPage(number, _page)).ToList();
        if (wrong is [var first, ..])
        {
            throw first == 1 || wrong.Count > PageCount / 2
                ? DatabaseException.WrittenDirectly() : DatabaseException.WrongBytes();
        }
        _mainStamp = stamp;
    }

    public void VerifyPages(int first, int last)
    {
        for (var number = first; number <= last; number++)
            ReadPage(number, _page);
    }

    /// <summary>Advances to the last commit.</summary>
    /// <returns>The size of the database.</returns>
    public long Scan()
    {
        var header = _index.ReadHeader();
        if (header.Salt != _seen.Salt)
            (_seen, _backfilled) = IsCheckpointed ? (header with { Frames = 0 }, 0u) : throw WalFile.Overwritten();
        if (header.Frames < _seen.Frames)
            throw WalFile.Overwritten();
        var pageCount = header.Frames > 0 ? header.PageCount : (long)PageCount;
        if (pageCount * PageSize > _bytesMax)
            throw DatabaseException.TooLarge(pageCount * PageSize, _bytesMax);
        RequireWalWithinLimit(_wal.OffsetOf(header.Frames));
        Advance(header, (int)pageCount);
        return pageCount * PageSize;
    }

    /// <summary>The pages that scans have found since the last call, in order.</summary>
    public int[] TakeChanged()
    {
        int[] changed = [.. _changed.Where(page => page <= PageCount).Order()];
        _changed = [];
        foreach (var number in _unwritten.Where(page => page <= PageCount))
        {
            ReadPage(number, _page);
            _hashes.Update(number, _page);
        }
        _unwritten.Clear();
        return changed;
    }

    /// <summary>Reads a page as of the last scan.</summary>
    public void ReadPage(int number, Span<byte> page)
    {
        if (!TryReadPage(number, page))
            throw DatabaseException.WrongBytes();
    }

    /// <summary>It stays valid until <see cref="EndSnapshot"/>.</summary>
    public PageReader ReadMainFile()
    {
        RemoveBarrier();
        return (_snapshot = new(_main.Handle, _hashes.Copy())).Open();
    }

    public void EndSnapshot() => _snapshot = null;

    /// <summary>Lets a checkpoint of the app copy the frames that were scanned, and then restart the log. That can
    /// take several calls, between which pages stay readable.</summary>
    public void ServeAppCheckpoint()
    {
        RemoveBarrier();
        if (_unpinnedAt is null && _snapshot?.TryPreserve(_frames.Keys, PageCount) != false
            && _index.TryUnpin(_seen.Frames))
            _unpinnedAt = _seen.Frames;
        if (_unpinnedAt is not { } frames)
            return;
        if (_index.Backfilled >= frames || _seen.Frames > frames || !_index.HasBlockingCheckpoint)
            _index.TryRepin(AdoptBackfill);
        else
            _index.ChangeReaderSlot(frames);
    }

    /// <summary>Scans, and copies all frames to the main file, so that the next writer restarts the log. A large
    /// backlog is copied while the app runs; only the rest makes it wait.</summary>
    /// <returns>False if a long transaction is in the way.</returns>
    public bool TryCheckpoint()
    {
        if (_barrierAt is { } before)
        {
            _barrierAt = null;
            return _seen == before && _index.HasWriter ? TryAwaitWriter() : TryBackfillQuiesced(BarrierBytesMax);
        }
        // Waiting would stall the app, in vain. The newest slot may be in constant use by short transactions, or by a
        // writer, so it counts only after an attempt has failed.
        if (!IsCheckpointed && _index.HasLongReader(_seen.Frames + (_wasHeldUp && !_index.HasWriter ? 1u : 0)))
            return false;
        _wasHeldUp = true;
        for (var pass = 0; pass < CatchUpsMax && PendingBytes > QuiescedBytesMax / 2; pass++)
        {
            if (!_index.TryCheckpoint(_seen.Frames, Backfill))
                return false;
            Scan();
        }
        // A writer that began before the last frame was copied does not restart the log.
        return (IsCheckpointed ? !_index.HasWriter : TryBackfillQuiesced(QuiescedBytesMax))
            || (_index.HasWriter && TryAwaitWriter());
    }

    public void Dispose()
    {
        _index?.Dispose();
        _files.ForEach(static file => file.Dispose());
    }

    /// <summary>The app has written the file while nobody followed it, so all differences count as the app's.</summary>
    void AdoptMainFile()
    {
        _hashes.Resize(PageSize, PageCount);
        for (var number = 1; number <= PageCount; number++)
        {
            SqliteFormat.ReadPage(_main.Handle, number, _page);
            if (_hashes.Update(number, _page))
                _changed.Add(number);
        }
    }

    /// <summary>SQLite made a new page from the old one, as the disk returned that, and may have moved the pages that
    /// it cuts off. So the old pages are verified too, before a checkpoint can overwrite them.</summary>
    void Advance(WalHeader header, int pageCount)
    {
        var keptPages = Math.Min(PageCount, pageCount);
        VerifyPages(keptPages + 1, PageCount);
        _hashes.Resize(PageSize, pageCount);
        _wal.ReadCommitted(_seen.Frames, header, (frame, number, page) =>
        {
            if (number <= keptPages && !HasNewFrame(number))
                ReadPage(number, _page);
            _frames[number] = frame;
            _changed.Add(number);
            _unwritten.Remove(number);
            if (number <= pageCount)
                _hashes.Update(number, page);
        });
        _unwritten.UnionWith(Enumerable.Range(keptPages + 1, pageCount - keptPages).Where(one => !HasNewFrame(one)));
        _changed.UnionWith(_unwritten);
        (_seen, PageCount) = (header, pageCount);

        bool HasNewFrame(int number) => _frames.TryGetValue(number, out var frame) && frame >= _seen.Frames;
    }

    bool TryReadPage(int number, Span<byte> page)
    {
        if (_frames.TryGetValue(number, out var frame))
            _wal.ReadPage(frame, page);
        else
            SqliteFormat.ReadPage(_main.Handle, number, page);
        return _unwritten.Contains(number) || _hashes.Matches(number, page);
    }

    bool TryBackfillQuiesced(int bytesMax) => _index.TryQuiesce(() =>
    {
        Scan();
        return PendingBytes <= bytesMax && _index.TryCheckpoint(_seen.Frames, Backfill);
    });

    bool TryAwaitWriter()
    {
        _barrierAt = _index.TrySetBarrier(_seen.Frames) ? _seen : null;
        return AwaitsWriter;
    }

    void RemoveBarrier()
    {
        _barrierAt = null;
        _index.RemoveBarrier();
    }

    /// <summary>It scans first, since SQLite does not copy a page that also has a later frame.</summary>
    void AdoptBackfill()
    {
        Scan();
        (_backfilled, _unpinnedAt, _mainStamp) = (Math.Min(_index.Backfilled, _seen.Frames), null, _main.Stamp());
        _frames = _frames.Where(page => page.Value >= _backfilled).ToDictionary();
    }

    SharedFile Open(string path)
    {
        _files.Add(new(path));
        return _files[^1];
    }

    /// <summary>Nothing is synced: after a crash, the file is used again only if its checksum is right.</summary>
    void Backfill()
    {
        try
        {
            foreach (var number in _frames.Keys.Where(number => number <= PageCount).Order())
            {
                ReadPage(number, _page);
                RandomAccess.Write(_main.Handle, _page, (number - 1L) * PageSize);
            }
            RandomAccess.SetLength(_main.Handle, (long)PageCount * PageSize);
            (_frames, _backfilled, _wasHeldUp) = ([], _seen.Frames, false);
        }
        finally
        {
            _mainStamp = _main.Stamp();
        }
    }

    /// <summary>The margin lets the largest database be vacuumed.</summary>
    void RequireWalWithinLimit(long bytes)
    {
        if (bytes > _wal.OffsetOf((_bytesMax / PageSize) + (2 * CheckpointFrames)))
        {
            throw new DatabaseException(DatabaseFault.TooLarge,
                $"the database's write-ahead log is over its limit of {_bytesMax >> 20} MiB; end read transactions "
                + "sooner, and commit large changes in parts");
        }
    }

    /// <summary>A driver without file locks writes frames, but keeps the index in its own memory.</summary>
    void RequireNoHiddenCommit(WalHeader header, FileStamp log)
    {
        if (_index.HasWriter)
            return;
        if (!_wal.HasCommitAfter(header))
        {
            var modified = DateTime.UnixEpoch.AddTicks(log.Modified / TimeSpan.NanosecondsPerTick);
            _logStamp = DateTime.UtcNow - modified > StampSettles ? log : null;
        }
        else if (!_index.HasWriter && _index.ReadHeader() == header)
        {
            throw DatabaseException.Unreplicable("the app commits without SQLite's shared locks, or a process was "
                + "killed within a commit; use a native driver with the default VFS");
        }
    }
}
