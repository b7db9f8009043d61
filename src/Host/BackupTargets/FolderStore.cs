using QuilActors.Host.Setup;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.BackupTargets;

/// <summary>A folder as the target of backups. Its files have no tags, so each backup reads all that it reuses.
/// </summary>
sealed class FolderStore(string root, CancellationToken cancel) : IBackupStore
{
    public Task PutAsync(string name, byte[] content) => RunAsync(name, path =>
    {
        OwnerOnly.MakeFolder(Path.GetDirectoryName(path)!);
        AtomicFile.Replace(path, content, isSecret: true);
        return true;
    });

    public Task<byte[]?> GetAsync(string name, int bytesMax) => RunAsync(name, path => IfPresent(() =>
    {
        using var file = File.OpenRead(path);
        var content = new byte[Math.Min(file.Length, bytesMax)];
        file.ReadExactly(content);
        return content;
    }) ?? (name == IBackupStore.Marker || IsMounted() ? null : throw new BackupStoreException(
        $"{root} has become empty or has gone; mount its disk")));

    public Task<List<TargetFile>> ListAsync(string folder) => RunAsync(folder, path =>
    {
        var files = IfPresent(() => new DirectoryInfo(path).GetFiles("*", SearchOption.AllDirectories)) ?? [];
        return files.Where(static file => file.Exists).Select(file => new TargetFile(
            Path.GetRelativePath(root, file.FullName).Replace('\\', '/'), file.Length, Tag: "")).ToList();
    });

    // The sync keeps a deleted manifest from returning after a crash, without its packs.
    public Task DeleteAsync(string name) => RunAsync(name, static path => IfPresent(() =>
    {
        File.Delete(path);
        SecretFile.SyncName(path);
        return path;
    }));

    public void Dispose()
    {
    }

    /// <summary>Unlike a test for existence, this does not take a lack of permission for absence.</summary>
    static T? IfPresent<T>(Func<T> use)
        where T : class
    {
        try
        {
            return use();
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    bool IsMounted() => IfPresent(() => Directory.GetFileSystemEntries(root)) is [_, ..];

    async Task<T> RunAsync<T>(string name, Func<string, T> work)
    {
        try
        {
            return await Task.Run(() => work(Path.Combine(root, name)), cancel).WaitAsync(cancel);
        }
        catch (IOException e) when (FullDisk.Is(e))
        {
            throw new BackupStoreException(
                $"the disk of {root} is full; {BackupStoreException.FullRemedy}", TargetFault.Full);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupStoreException($"{e.Message.TrimEnd('.')}; check that {root} is a folder with free space, "
                + $"which the user {Environment.UserName} may use",
                e is IOException ? TargetFault.Failed : TargetFault.Refused);
        }
    }
}
