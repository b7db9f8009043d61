using System.Globalization;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>How long a copy stays in plain text after it was closed.</summary>
sealed record CopyGrace(TimeSpan Length, TimeProvider Time, BackgroundWork Work);

/// <summary>Keeps each app's copy in a folder that is named by its serial.</summary>
sealed class DatabaseFiles(string root) : IDatabaseFiles
{
    const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    readonly Dictionary<long, (WeakReference<DatabaseFile> File, Lock FolderLock)> _opened = [];

    public long BytesMax { get; init; } = DatabaseLimits.BytesMax;

    /// <summary>The disk space into which a database may grow.</summary>
    public Func<long> SpareBytes { get; init; } = static () => int.MaxValue;

    /// <summary>The disk space into which a database may be restored.</summary>
    public Func<long> RestoreBytes { get; init; } = static () => int.MaxValue;

    /// <summary>How long attaching waits for the app's locks.</summary>
    public TimeSpan LockWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The pause after a checkpoint that a long transaction prevented.</summary>
    public TimeSpan CheckpointPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The pause between two slices of a <see cref="PageScrub"/>.</summary>
    public TimeSpan ScrubPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Null on a node without encryption.</summary>
    public CopyGrace? Grace { get; init; }

    public EncryptedCopies? Encrypted { get; init; }

    /// <summary>Resets the permissions, which the app may have changed.</summary>
    public static void Unlock(string folder)
    {
        if (OperatingSystem.IsLinux())
            File.SetUnixFileMode(folder, OwnerOnly);
    }

    /// <summary>Follows no links. The app must have ended.</summary>
    public static void Empty(string folder, params string[] except)
    {
        Unlock(folder);
        var entries = new DirectoryInfo(folder).EnumerateFileSystemInfos();
        foreach (var entry in entries.Where(one => !except.Contains(one.Name)))
        {
            if (entry is DirectoryInfo { LinkTarget: null })
                Empty(entry.FullName);
            entry.Delete();
        }
    }

    public IDatabaseFile Open(long serial)
    {
        var folder = Path.Combine(CreateRoot(), serial.ToString(CultureInfo.InvariantCulture));
        lock (_opened)
        {
            if (_opened.TryGetValue(serial, out var previous) && previous.File.TryGetTarget(out var open))
                open.Dispose();
            var folderLock = previous.FolderLock ?? new();
            var file = new DatabaseFile(folder, this, folderLock);
            _opened[serial] = (new(file), folderLock);
            return file;
        }
    }

    public Stream OpenRead(long serial)
    {
        lock (_opened)
        {
            return _opened[serial].File.TryGetTarget(out var open) ? open.OpenRead()
                : throw new ObjectDisposedException(DatabaseFile.Name);
        }
    }

    public long DisposableBytesOf(long serial)
        => Path.Combine(root, serial.ToString(CultureInfo.InvariantCulture)) is var folder
            && LastCopies.IsMarked(folder) ? 0 : FileTree.Size(folder) + (Encrypted?.SizeOf(folder) ?? 0);

    public Task DeleteAsync(Func<long, bool> isRemoved) => Task.Run(() =>
    {
        foreach (var folder in Directory.Exists(root) ? Directory.GetDirectories(root) : [])
        {
            if (!long.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var serial)
                || !isRemoved(serial) || LastCopies.IsMarked(folder))
                continue;
            lock (_opened)
                _opened.Remove(serial);
            Empty(folder);
            Directory.Delete(folder);
        }
        foreach (var file in Encrypted?.Files ?? [])
        {
            var name = Path.GetFileNameWithoutExtension(file);
            if (long.TryParse(name, CultureInfo.InvariantCulture, out var serial) && isRemoved(serial)
                && !LastCopies.IsMarked(Path.Combine(root, name)))
                File.Delete(file);
        }
    });

    /// <summary>Encrypts the copy after the grace period, unless it was opened again.</summary>
    public void OnClosed(DatabaseFile file, Lock folderLock) => Grace?.Work.Run(async () =>
    {
        await Task.Delay(Grace.Length, Grace.Time, Grace.Work.Stopping);
        lock (folderLock)
        {
            if (IsNewest(file))
                Encrypted?.Encrypt(file.Folder);
        }
    });

    bool IsNewest(DatabaseFile file)
    {
        lock (_opened)
            return _opened.Values.Any(one => one.File.TryGetTarget(out var open) && open == file);
    }

    /// <returns>Its path without links, so that SQLite can refuse any that it finds.</returns>
    string CreateRoot()
    {
        if (!OperatingSystem.IsLinux())
            throw new PlatformNotSupportedException("the databases of apps need Linux");
        Directory.CreateDirectory(root, OwnerOnly);
        using var handle = NativeFiles.OpenUnlocked(root);
        return new FileInfo($"/proc/self/fd/{handle.DangerousGetHandle()}").LinkTarget!;
    }
}
