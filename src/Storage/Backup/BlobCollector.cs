using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Backup;

/// <summary>Reads one intact copy of each blob from the folders of several nodes, which may be running. The caller
/// keeps a <see cref="DeletionHold"/> on each folder.</summary>
/// <param name="open">Opens a file that another process has locked.</param>
/// <param name="readPack">Replaces the system call that reads from a pack.</param>
sealed class BlobCollector(Func<string, SafeFileHandle> open, BlobPack.ReadAt? readPack = null)
{
    /// <summary>Far more than any block or checkpoint; a longer file is damaged.</summary>
    public const int BlobBytesMax = 256 << 20;

    readonly HashSet<Bytes32> _collected = [], _damaged = [], _unread = [];
    readonly SortedSet<string> _unreadable = new(StringComparer.Ordinal), _garbled = new(StringComparer.Ordinal);

    /// <summary>Asked before a blob is read. True if the caller has an intact copy, which then counts.</summary>
    public Func<Bytes32, bool> TryReuse { get; init; } = static _ => false;

    public int Count => _collected.Count;

    /// <summary>Blobs of which only damaged or unreadable copies were found so far.</summary>
    public IEnumerable<Bytes32> Damaged => _damaged.Except(_collected).Order();

    /// <summary>Packs and segments in which some record headers could not be read, so that their blobs are unknown.
    /// </summary>
    public IEnumerable<string> UnreadablePacks => _unreadable;

    /// <summary>Packs and segments with a header that fails its checksum. Such a header stays after its blob has been
    /// stored again, so it does not prove a loss.</summary>
    public IEnumerable<string> FilesWithDamagedHeaders => _garbled;

    /// <summary>The names of the holders that keep the blocks which a folder has released.</summary>
    public static async Task<string[]> HoldersAsync(string root) => HoldersNote.Parse(
        await new BlobNotes(Path.Combine(root, "notes"), static _ => null).ReadAsync(HoldersNote.Name));

    /// <summary>Whether the disk failed to return a copy, which may be intact.</summary>
    public bool WasUnreadable(Bytes32 hash) => _unread.Contains(hash);

    /// <summary>The blobs of a folder that no earlier folder supplied.</summary>
    public IEnumerable<(Bytes32 Hash, byte[] Data)> Read(string root)
    {
        // The headers are read first and fast, so that a slow consumer does not chase new writes for ever.
        var wanted = Packed(root).Select(static one => one.Hash).Where(hash => !_collected.Contains(hash)).ToHashSet();
        foreach (var (hash, place) in Packed(root).TakeWhile(_ => wanted.Count > 0))
        {
            var isWanted = wanted.Remove(hash) || _damaged.Contains(hash);
            if (isWanted && Take(hash, () => place.Pack.Read(place)) is { } data)
                yield return (hash, data);
        }
        _damaged.UnionWith(wanted);
        foreach (var block in FilesBelow(Path.Combine(root, SegmentFile.Folder)).SelectMany(ReadSegment))
            yield return block;
        foreach (var folder in Directory.GetDirectories(root, "??"))
        {
            foreach (var path in FilesBelow(folder))
            {
                if (Bytes32.TryParse(Path.GetFileName(path), out var hash)
                    && Take(hash, () => ReadFile(path)) is { } data)
                    yield return (hash, data);
            }
        }
    }

    // Compaction appends a blob to a pack with a higher number before it removes the old record. So a scan in ascending
    // order that continues with the packs created meanwhile meets every blob at least once.
    IEnumerable<(Bytes32 Hash, BlobLocation Place)> Packed(string root)
    {
        var folder = Path.Combine(root, "packs");
        for (var last = ""; FilesBelow(folder).Where(path => path.EndsWith(".pack", StringComparison.Ordinal)
            && string.CompareOrdinal(path, last) > 0).Order(StringComparer.Ordinal).ToList() is [_, ..] paths;)
        {
            last = paths[^1];
            foreach (var path in paths)
            {
                using var pack = OpenPack(path);
                foreach (var (hash, place, givenMs) in pack?.Scan(isTail: false, () => _unreadable.Add(path)) ?? [])
                {
                    if (givenMs != 0)
                        yield return (hash, place);
                }
                if (pack is { HasDamagedHeader: true })
                    _garbled.Add(path);
            }
        }
    }

    IEnumerable<(Bytes32 Hash, byte[] Data)> ReadSegment(string path)
    {
        foreach (var entry in TableOf(path))
        {
            if (entry.Header is null)
                _garbled.Add(path);
            if (entry.Header is not { GivenMs: not 0, Hash: var hash, Length: var length })
                continue;
            var wasDamaged = _damaged.Contains(hash);
            if (Take(hash, () => InSegment(path, file => file.Read(entry.Slot, length))) is { } data)
                yield return (hash, data);
            // Neither a write that a power loss tore is damage, nor a deletion that began before the hold.
            else if (!wasDamaged && _damaged.Contains(hash) && !_unread.Contains(hash)
                && !(entry.IsSynced && TableOf(path).Contains(entry)))
                _damaged.Remove(hash);
        }
    }

    List<SegmentEntry> TableOf(string path)
    {
        try
        {
            return InSegment(path, static file => file.ReadTable());
        }
        catch (IOException e)
        {
            if (e is not FileNotFoundException)
                _unreadable.Add(path);
            return [];
        }
    }

    T InSegment<T>(string path, Func<SegmentFile, T> read)
    {
        using var file = new SegmentFile(open(path));
        return read(file);
    }

    BlobPack? OpenPack(string path)
    {
        try
        {
            return BlobPack.ForReading(path, open(path), readPack);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    byte[]? Take(Bytes32 hash, Func<byte[]> read)
    {
        if (TryReuse(hash))
            _collected.Add(hash);
        if (_collected.Contains(hash))
            return null;
        try
        {
            var data = read();
            if (BlobPack.HasHash(hash, data) && _collected.Add(hash))
                return data;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            // Its deletion began before the hold.
            return null;
        }
        catch (IOException)
        {
            // A bad sector; another node may have the blob.
            _unread.Add(hash);
        }
        _damaged.Add(hash);
        return null;
    }

    byte[] ReadFile(string path)
    {
        using var file = new FileStream(open(path), FileAccess.Read, bufferSize: 0);
        var data = new byte[Math.Min(file.Length, BlobBytesMax)];
        file.ReadExactly(data);
        return data;
    }

    static string[] FilesBelow(string folder)
    {
        try
        {
            return Directory.GetFiles(folder, "*", SearchOption.AllDirectories);
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }
}
