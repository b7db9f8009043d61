using QuilActors.Host.Setup;

namespace QuilActors.Host.Backup;

/// <summary>Adds files to a home and removes them again unless the restore completes. It never replaces a file. The
/// files are written in place because a home or a data folder may be a mount point.</summary>
sealed class RestoreTarget(string home) : IDisposable
{
    readonly List<string> _created = [], _trees = [];

    /// <summary>Whether a folder is missing or holds nothing but what a new file system has.</summary>
    public static bool IsEmpty(string folder) => !Path.Exists(folder) || (Directory.Exists(folder)
        && Directory.EnumerateFileSystemEntries(folder).All(static path => Path.GetFileName(path) == "lost+found"));

    public string PathOf(BackupEntry entry)
        => Path.GetFullPath(Path.Combine(home, entry.Path[BackupManifest.HomePrefix.Length..]));

    public bool HasCreated(string path) => _created.Contains(Path.GetFullPath(path));

    /// <summary>Takes responsibility for a path that the caller has created.</summary>
    public void Own(string path) => _created.Add(path);

    public void MakeFolder(string path)
    {
        if (Directory.Exists(path))
            return;
        MakeFolder(Path.GetDirectoryName(path)!);
        OwnerOnly.MakeFolder(path);
        Own(path);
    }

    /// <summary>Creates a folder that is removed with all that the caller puts into it.</summary>
    public void MakeTree(string path)
    {
        MakeFolder(path);
        _trees.Add(path);
    }

    /// <summary>Copies a file of the backup, unless the home has it.</summary>
    public async Task CopyAsync(BackupReader backup, BackupEntry entry, CancellationToken cancel)
    {
        var path = PathOf(entry);
        if (Path.Exists(path))
            return;
        MakeFolder(Path.GetDirectoryName(path)!);
        var temporary = path + ".partial";
        await using (var copy = BackupFiles.Create(temporary))
        {
            Own(temporary);
            await using var source = File.OpenRead(backup.PathOf(entry));
            await source.CopyToAsync(copy, cancel);
            RandomAccess.FlushToDisk(copy.SafeFileHandle);
        }
        File.Move(temporary, path);
        Own(path);
        SecretFile.SyncName(path);
    }

    public void Keep() => _created.Clear();

    public void Dispose()
    {
        _created.Reverse();
        _created.ForEach(path => BackupFiles.TryDelete(path, recursive: _trees.Contains(path)));
    }
}
