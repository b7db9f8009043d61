using System.Security.Cryptography;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Backup;

/// <summary>Fills a temporary folder beside the target, and renames it when all of it is durable. Disposing it before
/// then removes the folder.</summary>
/// <param name="freeBytes">Returns the free space on the target's disk; null queries the disk.</param>
sealed class BackupWriter(string target, Func<long>? freeBytes) : IDisposable
{
    const long PackBytesMax = 256 << 20, RoomStep = 4 << 20;

    readonly string _folder = $"{target}.partial-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
    readonly Dictionary<string, BackupEntry> _files = [];
    int _packs;

    /// <summary>Where the files are until <see cref="Commit"/>.</summary>
    public string Folder => _folder;

    public IReadOnlyList<BackupEntry> Files => [.. _files.Values];

    public long ReusedBytes { get; private set; }

    /// <summary>Adds a small file.</summary>
    public void Add(string path, byte[] content)
    {
        _files.Add(path, new(path, content.Length, Convert.ToHexStringLower(SHA256.HashData(content))));
        SecretFile.Write(Path.Combine(_folder, path), content);
    }

    /// <param name="layers">Files with rows that need not be written again; none for a full copy.</param>
    /// <exception cref="JournalCorruptException">It is damaged, and nothing was added.</exception>
    public async Task AddJournalAsync(
        string data, JournalImage image, IReadOnlyList<LinkedFile> layers, CancellationToken cancel)
    {
        var reuse = layers.Count == 0 ? null
            : new JournalReuse([.. layers.Select(static one => one.Link)], RequiredKeys.IdentityStream, RequireRoom);
        var name = reuse is null ? Node.JournalFile : BackupManifest.ChangesName;
        string[] paths = [$"{data}/{name}", $"{data}/{KeySlotFile.Name}"];
        var files = Array.ConvertAll(paths, path => Path.Combine(_folder, path));
        Array.ForEach(files, static file => SecretFile.Write(file, []));
        if (reuse is null)
            RequireRoom(image.Bytes);
        try
        {
            await image.SaveAsync(files[0], files[1], reuse, cancel);
        }
        catch (JournalCorruptException)
        {
            Directory.Delete(Path.Combine(_folder, data), recursive: true);
            throw;
        }
        foreach (var number in reuse?.Kept ?? [])
            Reuse(layers[number], $"{data}/{BackupManifest.LayerName(number)}");
        foreach (var (path, file) in paths.Zip(files))
        {
            using (var handle = File.OpenHandle(file, access: FileAccess.ReadWrite))
                RandomAccess.FlushToDisk(handle);
            SecretFile.SyncName(file);
            _files.Add(path, new(path, new FileInfo(file).Length, await BackupFiles.HashAsync(file, cancel)));
        }
    }

    /// <summary>Writes the blocks in the format of a node's packs, in which damage costs only the blocks that it hits.
    /// </summary>
    public void AddBlocks(IEnumerable<(Bytes32 Hash, byte[] Data)> blocks, CancellationToken cancel)
    {
        OwnerOnly.MakeFolder(Path.Combine(_folder, "blocks"));
        using var next = blocks.GetEnumerator();
        while (next.MoveNext())
        {
            var path = NextPack();
            using var file = BackupFiles.Create(Path.Combine(_folder, path));
            using var checksum = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            long length = 0, room = 0;
            do
            {
                cancel.ThrowIfCancellationRequested();
                var (hash, data) = next.Current;
                if (length >= room)
                {
                    RequireRoom(RoomStep);
                    room = length + RoomStep;
                }
                var record = BlobPack.Record(hash, data, givenMs: 1).ToList();
                RandomAccess.Write(file.SafeFileHandle, record, length);
                record.ForEach(piece => checksum.AppendData(piece.Span));
                length += BlobPack.RecordBytes(data.Length);
            }
            while (length < PackBytesMax && next.MoveNext());
            file.Flush(flushToDisk: true);
            SecretFile.SyncName(file.Name);
            _files.Add(path, new(path, length, Convert.ToHexStringLower(checksum.GetHashAndReset())));
        }
    }

    public void ReusePack(LinkedFile pack) => Reuse(pack, NextPack());

    public void Commit(BackupManifest manifest)
    {
        manifest.Write(_folder);
        Directory.Move(_folder, target);
        SecretFile.SyncName(target);
    }

    public void Dispose() => BackupFiles.TryDelete(_folder, recursive: true);

    string NextPack() => $"{BackupManifest.BlocksPrefix}{++_packs:D8}.pack";

    void Reuse(LinkedFile file, string path)
    {
        File.Move(file.Link, Path.Combine(_folder, path));
        SecretFile.SyncName(Path.Combine(_folder, path));
        _files.Add(path, file.Entry with { Path = path });
        ReusedBytes += file.Entry.Bytes;
    }

    // The disk may be that of a running node, whose journal needs its reserve.
    void RequireRoom(long bytes)
    {
        var drive = new DriveInfo(_folder);
        if ((freeBytes?.Invoke() ?? drive.AvailableFreeSpace) - bytes
            < DiskPolicy.ReserveOf(DiskUse.NewData, drive.TotalSize))
            throw BackupFiles.NoRoom(target);
    }
}
