using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Host.Apps;

/// <summary>Follows the commits of other processes to a SQLite database, and never takes the write lock. It is the
/// only one that can checkpoint, so the state that it last saw stays readable: each page is either in a frame that
/// cannot be overwritten, or in the main file. It keeps no pages in memory.</summary>
sealed class WalTailer : IDisposable
{
    /// <summary>Below 1,000, where SQLite begins to attempt a checkpoint after each commit.</summary>
    const int CheckpointFrames = 800;

    /// <summary>The most that is copied while transactions wait.</summary>
    const int QuiescedBytesMax = 32 << 20;
    const int CatchUpsMax = 4;

    static readonly TimeSpan PinWaitMax = TimeSpan.FromSeconds(30);

    readonly List<SharedFile> _files = [];
    readonly SharedFile _main, _log, _shared;
    readonly WalIndex _index;
    readonly WalFile _wal;
    readonly long _bytesMax;

    /// <summary>The newest frame of each page that is not in the main file yet.</summary>
    Dictionary<int, uint> _frames = [];
    HashSet<int> _changed = [];
    WalHeader _seen;
    uint _backfilled;
    FileStamp? _mainStamp, _logStamp;
    bool _usesIndex;

    public WalTailer(string path, long bytesMax, TimeSpan lockWait)
    {
        // The connection keeps the three files alive until they are locked here.
        using var connection = WalMode.Enter(path, lockWait, checkpointsOnClose: false);
        try
        {
            (_main, _log, _shared, _bytesMax) = (Open(path), Open(path + "-wal"), Open(path + "-shm"), bytesMax);
            _index = new(_shared);
            if (!_main.TryLock(LockKind.Shared, SqliteFormat.SharedLockStart, SqliteFormat.SharedLockLength)
                || !_index.TryPin(PinWaitMax))
                throw WalMode.Locked();
            (_mainStamp, _logStamp) = (_main.Stamp(), _log.Stamp());
            (PageSize, PageCount) = SqliteFormat.SizeOf(_main.Handle);
            _wal = new(_log.Handle, PageSize);
            // If the log restarts between these reads, the next scan sees another salt and begins anew.
            var header = _index.ReadHeader();
            _seen = header with { Frames = _backfilled = Math.Min(header.Frames, _index.Backfilled) };
            Scan();
            _usesIndex = false;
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

    public bool IsCheckpointed => _frames.Count == 0;

    public bool IsCheckpointDue => _seen.Frames - _backfilled >= CheckpointFrames || PendingBytes > QuiescedBytesMax;

    long PendingBytes => (long)_frames.Count * PageSize;

    /// <summary>Whether there are changes to take. It also verifies that none can have bypassed the log.</summary>
    public bool Poll()
    {
        if (_main.Stamp() is not { } main || _log.Stamp() is not { } log || _shared.Stamp() is null)
        {
            throw DatabaseException.Unreplicable("the app deleted or replaced the file, its -wal or its -shm; "
                + "do that in the release command, or use `quil app db import`");
        }
        if (main != _mainStamp)
            throw DatabaseException.WrittenDirectly();
        RequireWalWithinLimit(log.Bytes);
        if (_changed.Count > 0 || _index.ReadHeader() != _seen)
            return true;
        if (!_usesIndex && log != _logStamp)
            RequireNoHiddenCommit(log);
        return false;
    }

    /// <summary>Advances to the last commit.</summary>
    /// <returns>The size of the database.</returns>
    public long Scan()
    {
        var header = _index.ReadHeader();
        _usesIndex |= header != _seen;
        if (header.Salt != _seen.Salt)
            (_seen, _backfilled) = IsCheckpointed ? (header with { Frames = 0 }, 0u) : throw WalFile.Overwritten();
        if (header.Frames < _seen.Frames)
            throw WalFile.Overwritten();
        var pageCount = header.Frames > 0 ? header.PageCount : (long)PageCount;
        if (pageCount * PageSize > _bytesMax)
            throw DatabaseException.TooLarge(pageCount * PageSize, _bytesMax);
        RequireWalWithinLimit(_wal.OffsetOf(header.Frames));
        for (var frame = _seen.Frames; frame < header.Frames; frame++)
        {
            var page = _wal.PageOf(frame, header.Salt);
            _frames[page] = frame;
            _changed.Add(page);
        }
        _changed.UnionWith(Enumerable.Range(PageCount + 1, (int)Math.Max(0, pageCount - PageCount)));
        (_seen, PageCount) = (header, (int)pageCount);
        return pageCount * PageSize;
    }

    /// <summary>The pages that scans have found since the last call, in order.</summary>
    public int[] TakeChanged()
    {
        int[] changed = [.. _changed.Where(page => page <= PageCount).Order()];
        _changed = [];
        return changed;
    }

    /// <summary>Reads a page as of the last scan.</summary>
    public void ReadPage(int number, Span<byte> page)
    {
        if (_frames.TryGetValue(number, out var frame))
            _wal.ReadPage(frame, page);
        else
            SqliteFormat.ReadPage(_main.Handle, number, page);
    }

    public PageReader ReadMainFile() => PageReader.Of(_main.Handle, (PageSize, PageCount));

    /// <summary>Scans, and copies all frames to the main file, so that the next writer restarts the log. A large
    /// backlog is copied while the app runs; only the rest makes it wait.</summary>
    /// <returns>False if a long transaction is in the way.</returns>
    public bool TryCheckpoint()
    {
        for (var pass = 0; pass < CatchUpsMax && PendingBytes > QuiescedBytesMax / 2; pass++)
        {
            if (!_index.TryCheckpoint(_seen.Frames, Backfill))
                return false;
            Scan();
        }
        return IsCheckpointed || _index.TryQuiesce(() =>
        {
            Scan();
            return PendingBytes <= QuiescedBytesMax && _index.TryCheckpoint(_seen.Frames, Backfill);
        });
    }

    public void Dispose() => _files.ForEach(static file => file.Dispose());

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
            var page = new byte[PageSize];
            foreach (var number in _frames.Keys.Where(number => number <= PageCount).Order())
            {
                ReadPage(number, page);
                RandomAccess.Write(_main.Handle, page, (number - 1L) * PageSize);
            }
            RandomAccess.SetLength(_main.Handle, (long)PageCount * PageSize);
            (_frames, _backfilled) = ([], _seen.Frames);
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
    void RequireNoHiddenCommit(FileStamp log)
    {
        if (_index.HasWriter)
            return;
        if (_wal.HasCommitAfter(_seen) && !_index.HasWriter && _index.ReadHeader() == _seen)
        {
            throw DatabaseException.Unreplicable(
                "the app commits without SQLite's shared locks; use a native driver with the default VFS");
        }
        _logStamp = log;
    }
}
