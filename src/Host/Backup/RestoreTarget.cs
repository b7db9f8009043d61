using System.Text;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Backup;

/// <summary>Adds files to a home and removes them again unless the restore completes. It never replaces data or keys.
/// The files are written in place because a home or a data folder may be a mount point.</summary>
sealed class RestoreTarget(string home) : IDisposable
{
    readonly List<string> _created = [], _trees = [];
    readonly Stack<Action> _undo = [];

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

    /// <summary>Writes a small file that only restores write. One of an earlier restore is replaced.</summary>
    public void Write(string path, byte[] content)
    {
        MakeFolder(Path.GetDirectoryName(path)!);
        if (File.Exists(path) && File.ReadAllBytes(path) is var former)
            _undo.Push(() => SecretFile.Write(path, former));
        else
            Own(path);
        SecretFile.Write(path, content);
    }

    /// <summary>Writes a key file, unless that path exists.</summary>
    public void AddKey(string path, byte[] content)
    {
        if (Path.Exists(path))
            return;
        MakeFolder(Path.GetDirectoryName(path)!);
        Own(path);
        SecretFile.WriteKeyFile(path, content);
    }

    /// <summary>Adds lines to a settings file, which keeps its owner and permissions, or creates it.</summary>
    public void Append(string path, string lines)
    {
        if (!File.Exists(path))
            Write(path, Encoding.UTF8.GetBytes(lines));
        else if (lines.Length > 0)
        {
            using var file = new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0);
            var length = file.Length;
            _undo.Push(() =>
            {
                using var handle = File.OpenHandle(path, access: FileAccess.Write);
                RandomAccess.SetLength(handle, length);
            });
            file.Write(Encoding.UTF8.GetBytes("\n" + lines));
            file.Flush(flushToDisk: true);
        }
    }

    /// <summary>Copies a file of the backup, unless that path exists.</summary>
    public async Task CopyAsync(BackupReader backup, BackupEntry entry, string path, CancellationToken cancel)
    {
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
        await backup.CompleteAsync(entry, temporary);
        File.Move(temporary, path);
        Own(path);
        SecretFile.SyncName(path);
    }

    public void Keep()
    {
        _created.Clear();
        _undo.Clear();
    }

    public void Dispose()
    {
        while (_undo.TryPop(out var undo))
        {
            try
            {
                undo();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The failure that ended the restore is the one to report.
            }
        }
        _created.Reverse();
        _created.ForEach(path => BackupFiles.TryDelete(path, recursive: _trees.Contains(path)));
    }
}
