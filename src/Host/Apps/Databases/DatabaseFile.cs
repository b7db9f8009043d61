using System.Diagnostics;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Storage.Databases;
using static System.Threading.Tasks.TaskCreationOptions;

namespace QuilActors.Host.Apps;

/// <inheritdoc cref="IDatabaseFile"/>
/// <param name="folderLock">Keeps the last operation of a closed file from overlapping those of the next.</param>
sealed class DatabaseFile(string folder, DatabaseFiles settings, Lock folderLock) : IDatabaseFile
{
    public const string Name = "app.db";

    /// <summary>The app may run as another user. The folders above keep everybody else out.</summary>
    const UnixFileMode Writable = (UnixFileMode)0b110_110_110;

    public static readonly string[] WithJournals = [Name, Name + "-wal", Name + "-journal"];

    readonly string _path = Path.Combine(folder, Name);
    readonly PageScrub _scrub = new(settings.ScrubPause);

    /// <summary>The state that has been passed to the log.</summary>
    PageHashes _hashes = new();

    /// <summary>While the main file has this stamp, attaching need not compare its pages.</summary>
    FileStamp? _hashedStamp;
    WalTailer? _tailer;
    long? _checkpointFailed;

    /// <summary>Of the state that a restore is to reach.</summary>
    long _wantedBytes = long.MaxValue;
    bool _isNewlyAttached, _isLastCopy;
    volatile bool _isClosed;

    public string Folder => folder;

    public long WalBytes => _tailer?.WalBytes ?? 0;

    WalTailer Tailer => _tailer ?? throw new ObjectDisposedException(Name);

    public Task<bool> TryReuseAsync(DatabaseImage image) => RunAsync(() =>
    {
        Directory.CreateDirectory(folder);
        DatabaseFiles.Unlock(folder);
        settings.Encrypted?.Decrypt(folder);
        _wantedBytes = image.Bytes;
        var isKept = image.PageCount > 0 && TryAdopt(image);
        // On a full disk, a restore may still take the place of the copy that it replaces.
        var room = settings.RestoreBytes() + (SharedFile.StampOf(_path)?.Bytes ?? 0);
        DatabaseFiles.Empty(folder, except: isKept ? [Name] : KeepsDuringRestore(image) ? WithJournals : []);
        if (!isKept && image.Bytes > Math.Max(room, settings.RestoreBytes()))
            throw DatabaseException.DiskFull();
        // A new database has no file, since some apps create their tables only then.
        return isKept || image.PageCount == 0;
    }, LongRunning);

    public async Task RestoreAsync(Func<IPageWriter, Task> write)
    {
        var restored = _path + ".restored";
        using var file = await RunAsync(() => File.OpenHandle(restored, FileMode.CreateNew, FileAccess.Write));
        // Without that room, it has been admitted in the place of the copy that it replaces.
        var spareBytes = _wantedBytes <= settings.RestoreBytes() ? settings.RestoreBytes : null;
        using var writer = new PageWriter(file) { BytesMax = _wantedBytes, SpareBytes = spareBytes };
        try
        {
            await write(writer);
        }
        catch (DatabaseException damage) when (damage.Fault == DatabaseFault.Damaged && File.Exists(_path))
        {
            KeepCopy(isLastCopy: true);
            throw damage.FollowedBy($", such as this node's last one, {_path}");
        }
        await RunLongAsync(() =>
        {
            DatabaseFiles.Empty(folder, except: Path.GetFileName(restored));
            File.Move(restored, _path);
        });
        (_hashes, _hashedStamp) = (writer.Hashes, Backdate(file));
    }

    public void KeepCopy(bool isLastCopy) => LastCopies.Mark(folder, _isLastCopy = isLastCopy);

    public Stream OpenRead() => new CheckedFile(File.OpenRead(_path), _hashes);

    public Task AttachAsync() => RunAsync(() =>
    {
        CreateIfMissing();
        var tailer = new WalTailer(_path, settings.BytesMax, settings.LockWait, _hashes, _hashedStamp);
        Interlocked.Exchange(ref _tailer, tailer)?.Dispose();
        if (_isClosed)
            Detach();
        (_isNewlyAttached, _hashedStamp) = (true, null);
        return true;
    }, LongRunning);

    public async Task<IPageReader?> ReadChangesAsync(CheckpointMode checkpoint)
    {
        var tailer = Tailer;
        if (checkpoint != CheckpointMode.Never)
            tailer.EndSnapshot();
        (var hasNews, _isNewlyAttached) = (tailer.Poll() || _isNewlyAttached, false);
        // A finding ends the session, and the last copy has no log from which the next one could start.
        if (tailer.IsMainFileTouched)
            await RunLongAsync(tailer.VerifyMainFile);
        else if (_scrub.IsDue && !_isLastCopy)
            await RunAsync(() => _scrub.Step(tailer), None);
        if (!hasNews && !ShouldCheckpoint(checkpoint))
            return null;
        if (await RunAsync(tailer.Scan) > _hashes.Image.Bytes && settings.SpareBytes() <= 0)
            throw DatabaseException.DiskFull();
        if (tailer.HasAppCheckpoint)
            await RunLongAsync(tailer.ServeAppCheckpoint);
        else if (tailer.AwaitsWriter || ShouldCheckpoint(checkpoint))
            _checkpointFailed = await RunAsync(tailer.TryCheckpoint, LongRunning) ? null : Stopwatch.GetTimestamp();
        var changed = tailer.TakeChanged();
        _hashes.Resize(tailer.PageSize, tailer.PageCount);
        return new PageReader(_hashes, changed, tailer.ReadPage);
    }

    public IPageReader? ReadSnapshot() => Tailer.IsCheckpointed ? Tailer.ReadMainFile() : null;

    public void Detach() => Interlocked.Exchange(ref _tailer, null)?.Dispose();

    public void Dispose()
    {
        _isClosed = true;
        Detach();
        settings.OnClosed(this, folderLock);
    }

    /// <summary>A copy that differs from the log is the best one if the log turns out to be damaged.</summary>
    bool KeepsDuringRestore(DatabaseImage image)
        => image.PageCount > 0 && SharedFile.StampOf(_path) is { IsRegular: true }
            && (LastCopies.IsMarked(folder) || image.Bytes <= settings.RestoreBytes());

    bool ShouldCheckpoint(CheckpointMode mode) => mode != CheckpointMode.Never
        && (mode == CheckpointMode.Now ? !Tailer.IsCheckpointed : Tailer.IsCheckpointDue)
        && (_checkpointFailed is not { } failed || Stopwatch.GetElapsedTime(failed) >= settings.CheckpointPause);

    /// <summary>Any later write then changes the stamp, however coarse the file system's clock.</summary>
    FileStamp? Backdate(SafeFileHandle file)
    {
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddDays(-1));
        return SharedFile.StampOf(_path);
    }

    /// <returns>False if the file is missing, unusable or different.</returns>
    bool TryAdopt(DatabaseImage image)
    {
        try
        {
            WalMode.Recover(_path);
            using var file = new SharedFile(_path);
            // A connection that outlived the last session must not write to the file of this one.
            if (file.IsLockedByAnother(SqliteFormat.SharedLockStart) || file.Stamp()?.Bytes != image.Bytes)
                return false;
            _hashes.Resize(image.PageSize, image.PageCount);
            var page = new byte[image.PageSize];
            for (var number = 1; number <= image.PageCount; number++)
            {
                SqliteFormat.ReadPage(file.Handle, number, page);
                _hashes.Update(number, page);
            }
            _hashedStamp = Backdate(file.Handle);
            return _hashes.Image == image;
        }
        catch (IOException)
        {
            return false;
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

    Task<bool> RunLongAsync(Action work) => RunAsync(work, LongRunning);

    Task<bool> RunAsync(Action work, TaskCreationOptions options) => RunAsync(() =>
    {
        work();
        return true;
    }, options);

    Task<T> RunAsync<T>(Func<T> work, TaskCreationOptions options = None) => Task.Factory.StartNew(() =>
    {
        lock (folderLock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            return work();
        }
    }, CancellationToken.None, options, TaskScheduler.Default);
}
