using System.Diagnostics;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Host.Apps;

/// <inheritdoc cref="IDatabaseFile"/>
/// <param name="folderLock">Keeps the last operation of a closed file from overlapping those of the next.</param>
sealed class DatabaseFile(string folder, DatabaseFiles settings, Lock folderLock) : IDatabaseFile
{
    public const string Name = "app.db";

    /// <summary>A database of this size may be restored into the disk's reserve, so that it can still be read.
    /// </summary>
    const long ReserveShare = 16 << 20;

    /// <summary>The app may run as another user. The folders above keep everybody else out.</summary>
    const UnixFileMode Writable = (UnixFileMode)0b110_110_110;

    static readonly Task<IPageReader?> NoChanges = Task.FromResult<IPageReader?>(null);

    readonly string _path = Path.Combine(folder, Name);

    /// <summary>The state that has been passed to the log.</summary>
    PageHashes _hashes = new();
    WalTailer? _tailer;
    long? _checkpointFailed;
    bool _comparesAll;
    volatile bool _isClosed;

    public string Folder => folder;

    public long WalBytes => _tailer?.WalBytes ?? 0;

    WalTailer Tailer => _tailer ?? throw new ObjectDisposedException(Name);

    public Task<bool> TryReuseAsync(DatabaseImage image) => RunAsync(() =>
    {
        Directory.CreateDirectory(folder);
        var kept = image.PageCount > 0 && TryHashFile() is { } found && found.Image == image ? found : null;
        DatabaseFiles.Empty(folder, except: kept is null ? null : Name);
        if (kept is null && image.Bytes > Math.Max(0, settings.SpareBytes()) + ReserveShare)
            throw DatabaseException.DiskFull();
        _hashes = kept ?? new();
        // A new database has no file, since some apps create their tables only then.
        return _hashes.Image == image;
    });

    public IPageWriter BeginRestore()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        var writer = new PageWriter(File.OpenHandle(_path, FileMode.CreateNew, FileAccess.Write));
        _hashes = writer.Hashes;
        return writer;
    }

    public Task AttachAsync() => RunAsync(() =>
    {
        CreateIfMissing();
        Interlocked.Exchange(ref _tailer, new(_path, settings.BytesMax, settings.LockWait))?.Dispose();
        if (_isClosed)
            Detach();
        return _comparesAll = true;
    });

    public Task<IPageReader?> ReadChangesAsync(CheckpointMode checkpoint)
        => Tailer.Poll() || _comparesAll || ShouldCheckpoint(checkpoint)
            ? RunAsync<IPageReader?>(() => ReadChanges(Tailer, checkpoint)) : NoChanges;

    public IPageReader? ReadSnapshot() => Tailer.IsCheckpointed ? Tailer.ReadMainFile() : null;

    public void Detach() => Interlocked.Exchange(ref _tailer, null)?.Dispose();

    public void Dispose()
    {
        _isClosed = true;
        Detach();
    }

    PageReader ReadChanges(WalTailer tailer, CheckpointMode checkpoint)
    {
        tailer.Scan();
        if ((long)tailer.PageCount * tailer.PageSize > _hashes.Image.Bytes && settings.SpareBytes() <= 0)
            throw DatabaseException.DiskFull();
        if (ShouldCheckpoint(checkpoint))
            _checkpointFailed = tailer.TryCheckpoint() ? null : Stopwatch.GetTimestamp();
        var changed = tailer.TakeChanged();
        if (_comparesAll)
            (changed, _comparesAll) = ([.. Enumerable.Range(1, tailer.PageCount)], false);
        _hashes.Resize(tailer.PageSize, tailer.PageCount);
        return new(_hashes, changed, tailer.ReadPage);
    }

    bool ShouldCheckpoint(CheckpointMode mode) => mode != CheckpointMode.Never
        && (mode == CheckpointMode.Now ? !Tailer.IsCheckpointed : Tailer.IsCheckpointDue)
        && (_checkpointFailed is not { } failed || Stopwatch.GetElapsedTime(failed) >= settings.CheckpointPause);

    /// <returns>Null if the file is missing or unusable.</returns>
    PageHashes? TryHashFile()
    {
        try
        {
            WalMode.Enter(_path, TimeSpan.Zero, checkpointsOnClose: true).Dispose();
            using var file = new SharedFile(_path);
            // A connection that outlived the last session must not write to the file of this one.
            if (file.IsLockedByAnother(SqliteFormat.SharedLockStart))
                return null;
            var (hashes, (pageSize, pageCount)) = (new PageHashes(), SqliteFormat.SizeOf(file.Handle));
            hashes.Resize(pageSize, pageCount);
            var page = new byte[pageSize];
            for (var number = 1; number <= pageCount; number++)
            {
                SqliteFormat.ReadPage(file.Handle, number, page);
                hashes.Update(number, page);
            }
            return hashes;
        }
        catch (IOException)
        {
            return null;
        }
    }

    void CreateIfMissing()
    {
        try
        {
            using var file = File.OpenHandle(_path, FileMode.CreateNew, FileAccess.Write);
            if (OperatingSystem.IsLinux())
                File.SetUnixFileMode(file, Writable);
        }
        catch (IOException) when (SharedFile.StampOf(_path) is not null)
        {
            // It was restored, or the app has created it.
        }
    }

    Task<T> RunAsync<T>(Func<T> work) => Task.Run(() =>
    {
        lock (folderLock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            return work();
        }
    });
}
