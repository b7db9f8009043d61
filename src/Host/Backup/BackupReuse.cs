using QuilActors.Crypto.Linux;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;

namespace QuilActors.Host.Backup;

/// <summary>An intact file of an earlier backup, and a hard link to it inside the new one.</summary>
sealed record LinkedFile(BackupEntry Entry, string Link);

/// <summary>What an incremental backup takes over from an earlier one. It shares whole files by hard links, so each
/// backup is complete by itself, and the file system frees a file with the last backup that has it.</summary>
sealed class BackupReuse(BackupReader earlier, BackupWriter writer)
{
    /// <summary>A pack with a larger share of deleted blocks is rewritten.</summary>
    const double UnusedShareMax = 0.25;

    readonly string _links = Path.Combine(writer.Folder, "earlier");
    readonly List<LinkedFile> _files = [];

    /// <summary>The blocks in the linked packs that no node has been seen to store.</summary>
    readonly HashSet<Bytes32> _unused = [];

    IEnumerable<LinkedFile> Packs => _files.Where(static file => file.Entry.IsPack);

    /// <summary>Reads all packs and journals, and links the intact ones.</summary>
    /// <returns>A note for each of the others.</returns>
    public async Task<List<string>> LinkAsync(CancellationToken cancel)
    {
        OwnerOnly.MakeFolder(writer.Folder);
        OwnerOnly.MakeFolder(_links);
        var notes = new List<string>();
        foreach (var entry in earlier.Manifest.Files.Where(static file => file.IsPack || file.HasRows))
        {
            if (await FindProblemAsync(entry, cancel) is { } problem)
                notes.Add(problem);
            else
                _files.Add(Link(entry));
        }
        _unused.UnionWith(Packs.SelectMany(RecordsOf).Select(static record => record.Hash));
        return notes;
    }

    public List<LinkedFile> LayersOf(string data) => _files.FindAll(file => file.Entry.Folder == data);

    /// <summary>True, once, if a linked pack has this block.</summary>
    public bool TryUse(Bytes32 hash) => _unused.Remove(hash);

    /// <summary>Adds the used blocks to the backup, after all others, and removes the links that it does not need.
    /// </summary>
    public void Finish(CancellationToken cancel)
    {
        var (sparse, listed) = (new List<LinkedFile>(), new List<byte>());
        foreach (var pack in Packs)
        {
            var unused = RecordsOf(pack).Where(record => _unused.Contains(record.Hash)).ToList();
            if (unused.Sum(static record => record.Place.RecordBytes) > UnusedShareMax * pack.Entry.Bytes)
            {
                sparse.Add(pack);
                continue;
            }
            writer.ReusePack(pack);
            unused.ForEach(record => listed.AddRange(record.Hash.ToArray()));
        }
        writer.AddBlocks(sparse.SelectMany(UsedBlocksOf), cancel);
        if (listed.Count > 0)
            writer.Add(BackupManifest.UnusedPath, [.. listed]);
        Directory.Delete(_links, recursive: true);
    }

    static IEnumerable<(Bytes32 Hash, BlobLocation Place)> RecordsOf(LinkedFile file)
    {
        using var pack = BlobPack.ForReading(file.Link, File.OpenHandle(file.Link));
        foreach (var (hash, place, _) in pack.Scan(isTail: false))
            yield return (hash, place);
    }

    IEnumerable<(Bytes32 Hash, byte[] Data)> UsedBlocksOf(LinkedFile pack)
    {
        foreach (var (hash, place) in RecordsOf(pack).Where(record => !_unused.Contains(record.Hash)))
        {
            yield return (hash, BackupReader.ReadIntact(hash, place)
                ?? throw new IOException($"{earlier.PathOf(pack.Entry)} became unreadable during the backup"));
        }
    }

    async Task<string?> FindProblemAsync(BackupEntry entry, CancellationToken cancel)
    {
        try
        {
            return await earlier.FaultOfAsync(entry, cancel) is { } fault
                ? $"the earlier backup is damaged, so this was not reused: {earlier.PathOf(entry)} {fault}" : null;
        }
        catch (SetupException e) when (e.Fault == SetupFault.Unreadable)
        {
            return $"a file of the earlier backup was not reused: {e.Message}";
        }
    }

    LinkedFile Link(BackupEntry entry)
    {
        var link = Path.Combine(_links, $"{_files.Count}");
        try
        {
            Inodes.CreateHardLink(link, earlier.PathOf(entry));
            return new LinkedFile(entry, link);
        }
        catch (Exception e) when (e is DllNotFoundException || (e is IOException && !FullDisk.Is(e)))
        {
            throw new SetupException($"cannot share files with {earlier.Folder}: {e.Message}",
                "put both backups on one file system that has hard links, or leave out --reuse");
        }
    }
}
