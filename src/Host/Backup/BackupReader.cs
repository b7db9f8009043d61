using QuilActors.Protocols.Wire;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;

namespace QuilActors.Host.Backup;

/// <summary>Reads a backup folder and checks it against its manifest.</summary>
sealed class BackupReader(string folder)
{
    const int NamedBlocksMax = 20;

    public string Folder => folder;

    public BackupManifest Manifest { get; } = BackupManifest.Read(folder);

    public string PathOf(BackupEntry entry) => Path.Combine(folder, entry.Path);

    /// <returns>A line for each damaged file.</returns>
    public async Task<List<string>> VerifyAsync(IEnumerable<BackupEntry> entries, CancellationToken cancel)
    {
        var faults = new List<string>();
        foreach (var entry in entries)
        {
            if (await FaultOfAsync(entry, cancel) is { } fault)
                faults.Add($"{entry.Path}: {fault}");
        }
        return faults;
    }

    /// <summary>The blocks of a pack whose header is readable; the data is null where it is damaged.</summary>
    public IEnumerable<(Bytes32 Hash, byte[]? Data)> Blocks(BackupEntry entry)
    {
        var path = PathOf(entry);
        if (IsLinked(entry) || new FileInfo(path) is not { Exists: true, Length: > 0 })
            yield break;
        using var pack = BlobPack.ForReading(path, File.OpenHandle(path));
        foreach (var (hash, place, _) in pack.Scan(isTail: false))
        {
            yield return (hash, place.Length <= BlobCollector.BlobBytesMax && pack.Read(place) is var data
                && BlobPack.HasHash(hash, data) ? data : null);
        }
    }

    async Task<string?> FaultOfAsync(BackupEntry entry, CancellationToken cancel)
    {
        try
        {
            var file = new FileInfo(PathOf(entry));
            if (!file.Exists)
                return "is missing";
            if (IsLinked(entry))
                return "is reached through a symbolic link";
            if (file.Length != entry.Bytes)
                return $"has {file.Length} bytes instead of {entry.Bytes}";
            if (await BackupFiles.HashAsync(file.FullName, cancel) == entry.Sha256)
                return null;
            var blocks = (entry.IsBlocks ? Blocks(entry) : []).Where(static block => block.Data is null)
                .Take(NamedBlocksMax).Select(static block => $"; block {block.Hash} is damaged");
            return "does not match its checksum" + string.Concat(blocks);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"cannot be read ({e.Message})";
        }
    }

    bool IsLinked(BackupEntry entry)
    {
        for (var path = entry.Path; !string.IsNullOrEmpty(path); path = Path.GetDirectoryName(path))
        {
            if (new FileInfo(Path.Combine(folder, path)).LinkTarget is not null)
                return true;
        }
        return false;
    }
}
