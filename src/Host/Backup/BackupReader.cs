using QuilActors.Host.Setup;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Backup;

/// <summary>Reads a backup folder and checks it against its manifest.</summary>
sealed class BackupReader(string folder)
{
    const int NamedBlocksMax = 20;

    public string Folder => folder;

    /// <summary>Replaces the system call that reads from a pack.</summary>
    public BlobPack.ReadAt? ReadPack { get; init; }

    public BackupManifest Manifest { get; } = BackupManifest.Read(folder);

    public string PathOf(BackupEntry entry) => Path.Combine(folder, entry.Path);

    /// <returns>A line for each damaged file.</returns>
    /// <exception cref="SetupException">A file could not be read.</exception>
    public async Task<List<string>> VerifyAsync(IReadOnlyList<BackupEntry> entries, CancellationToken cancel)
    {
        var faults = new List<string>();
        foreach (var entry in entries)
        {
            if (await FaultOfAsync(entry, cancel) is { } fault)
                faults.Add($"{entry.Path}: {fault}");
        }
        // Only files with the right checksum are opened as databases.
        foreach (var journal in faults.Count > 0 ? [] : entries.Where(static entry => entry.IsJournal))
        {
            if (await FaultOfKeysAsync(journal) is { } fault)
                faults.Add($"{journal.SlotsPath}: {fault}");
        }
        return faults;
    }

    public bool IsLocked => Manifest.Files.Any(entry => entry.IsKey && KeyLock.IsLocked(PathOf(entry)));

    /// <summary>Call it after <see cref="VerifyAsync"/> has found these files intact.</summary>
    /// <exception cref="SetupException">The passphrase does not unlock the keys among them.</exception>
    public void RequirePassphrase(IEnumerable<BackupEntry> entries)
    {
        foreach (var entry in entries.Where(static entry => entry.IsKey))
            KeyLock.Current.Read(PathOf(entry));
    }

    /// <summary>What a backup without damaged files lacks, whether or not its manifest says so.</summary>
    public async Task<List<string>> FindLossesAsync()
    {
        try
        {
            return [.. Manifest.Losses.Union(await JournalKeys.FindMissingSlotsAsync(folder, Manifest.Files))];
        }
        catch (JournalFaultException e)
        {
            throw BackupFiles.IsReadFailure(e) ? BackupFiles.Unreadable(folder, e)
                : new SetupException(e.Cause, BackupManifest.DamageHint, SetupFault.Damaged);
        }
    }

    /// <summary>The blocks of a pack whose header is readable; the data is null where it is damaged.</summary>
    /// <param name="skipsUnreadable">A read error costs only its blocks, and is not thrown.</param>
    public IEnumerable<(Bytes32 Hash, byte[]? Data)> Blocks(BackupEntry entry, bool skipsUnreadable = false)
    {
        var path = PathOf(entry);
        using var pack = Read(() => IsPresent(entry) && !IsLinked(entry) && new FileInfo(path).Length > 0
            ? BlobPack.ForReading(path, File.OpenHandle(path), ReadPack) : null);
        var onUnreadable = skipsUnreadable ? new Action(static () => { }) : null;
        // The caller compares the number of blocks with the manifest.
        foreach (var (hash, place, _) in Read(() => pack?.Scan(isTail: false, onUnreadable).ToList()) ?? [])
            yield return (hash, Read(() => ReadIntact(hash, place)));

        T? Read<T>(Func<T?> read)
            where T : class
        {
            try
            {
                return read();
            }
            catch (Exception e) when (BackupFiles.IsReadFailure(e))
            {
                return skipsUnreadable ? null : throw BackupFiles.Unreadable(path, e);
            }
        }
    }

    /// <summary>The blocks of all packs, without those that were deleted before the backup.</summary>
    public IEnumerable<(Bytes32 Hash, byte[]? Data)> UsedBlocks(bool skipsUnreadable = false)
    {
        var unused = Manifest.Files
            .Where(file => file.Path == BackupManifest.UnusedPath && File.Exists(PathOf(file)) && !IsLinked(file))
            .SelectMany(file => File.ReadAllBytes(PathOf(file)).Chunk(Bytes32.Length))
            .Where(static hash => hash.Length == Bytes32.Length).Select(static hash => new Bytes32(hash)).ToHashSet();
        return Manifest.Files.Where(static file => file.IsPack).SelectMany(file => Blocks(file, skipsUnreadable))
            .Where(block => !unused.Contains(block.Hash));
    }

    /// <summary>Adds the inherited rows to a copy of a journal, if it is incremental.</summary>
    public Task CompleteAsync(BackupEntry journal, string copy)
    {
        return journal.Name == BackupManifest.ChangesName
            ? SavedJournal.CompleteAsync(copy, number => Listed($"{journal.Folder}/{BackupManifest.LayerName(number)}"))
            : Task.CompletedTask;

        string Listed(string path) => PathOf(Manifest.Files.FirstOrDefault(file => file.Path == path)
            ?? throw new SetupException($"the backup lacks {path}", BackupManifest.DamageHint, SetupFault.Damaged));
    }

    /// <summary>Null if the block is damaged.</summary>
    public static byte[]? ReadIntact(Bytes32 hash, BlobLocation place)
        => place.Length <= BlobCollector.BlobBytesMax && place.Pack.Read(place) is var data
            && BlobPack.HasHash(hash, data) ? data : null;

    async Task<string?> FaultOfKeysAsync(BackupEntry journal)
    {
        try
        {
            return Manifest.Files.FirstOrDefault(
                    file => file.Path == $"{BackupManifest.HomePrefix}{journal.Node}/node.key") is { } key
                && JournalKeys.IsForeign(await SavedJournal.ReadSlotAsync(
                    Path.Combine(folder, journal.SlotsPath), Keystore.SlotId), PathOf(key))
                ? $"does not open with the key of {journal.Node}, so the journal is that of another node" : null;
        }
        catch (JournalFaultException e)
        {
            return BackupFiles.IsReadFailure(e) ? throw BackupFiles.Unreadable(journal.SlotsPath, e) : e.Cause;
        }
    }

    /// <summary>Null if the file is intact.</summary>
    /// <exception cref="SetupException">It could not be read.</exception>
    public async Task<string?> FaultOfAsync(BackupEntry entry, CancellationToken cancel)
    {
        try
        {
            var file = new FileInfo(PathOf(entry));
            if (!IsPresent(entry))
                return "is missing";
            if (IsLinked(entry))
                return "is reached through a symbolic link";
            if (file.Length != entry.Bytes)
                return $"has {file.Length} bytes instead of {entry.Bytes}";
            if (await BackupFiles.HashAsync(file.FullName, cancel) == entry.Sha256)
                return null;
            var blocks = (entry.IsPack ? Blocks(entry) : []).Where(static block => block.Data is null)
                .Take(NamedBlocksMax).Select(static block => $"; block {block.Hash} is damaged");
            return "does not match its checksum" + string.Concat(blocks);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw BackupFiles.Unreadable(PathOf(entry), e);
        }
    }

    /// <summary>If the manifest has gone too, the disk was removed or unmounted.</summary>
    bool IsPresent(BackupEntry entry)
    {
        var isPresent = FilePresence.Exists(PathOf(entry));
        return isPresent || FilePresence.Exists(Path.Combine(folder, BackupManifest.FileName)) ? isPresent
            : throw new SetupException($"{folder} has gone", "mount its disk, and try again", SetupFault.Unreadable);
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
