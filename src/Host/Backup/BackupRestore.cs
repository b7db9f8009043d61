using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Backup;

/// <summary>Restores a backup into an empty home, or one node into a home of the same network. Journals become visible
/// after their blocks and the genesis last, so an interrupted restore never looks complete.</summary>
/// <param name="progress">Gets a line for each step.</param>
sealed class BackupRestore(BackupReader backup, string home, Action<string> progress)
{
    /// <summary>Small blocks that are stored together share one sync.</summary>
    const int BatchBlocks = 256, BatchBytes = 16 << 20;

    const string GenesisPath = BackupManifest.HomePrefix + "genesis.json";

    readonly List<PostgresRestore> _databases = [];
    readonly List<JournalLock> _locks = [];
    readonly Dictionary<string, string> _data = [];
    readonly RestoreMark _mark = new(Guid.NewGuid());

    /// <summary>The one node to restore; null for all.</summary>
    public string? Node { get; init; }

    /// <summary>Pairs <c>path=value</c> that name another data folder or journal store.</summary>
    public IReadOnlyList<string> Sets { get; init; } = [];

    public BlockSkipping Skips { get; init; }

    bool SkipsDamagedBlocks => Skips != BlockSkipping.None;

    RestoreSettings Settings => new(home, Sets);

    List<BackupEntry> Entries => [.. backup.Manifest.Files.Where(file => file.Node is null || IsChosen(file.Node))];

    List<string> Folders => [.. backup.Manifest.DataFolders.Where(folder => IsChosen(folder.Split('/')[0]))];

    /// <returns>The number of blocks that were restored.</returns>
    /// <exception cref="SetupException">The home is as it was before.</exception>
    public async Task<long> RunAsync(CancellationToken cancel)
    {
        using var target = new RestoreTarget(home);
        try
        {
            await CheckAsync(target, cancel);
            var blocks = await WriteAsync(target, cancel);
            target.Keep();
            return blocks;
        }
        catch (Exception e) when (BackupFiles.Explain(e, home) is { } explained)
        {
            throw explained;
        }
        finally
        {
            _locks.ForEach(static one => one.Dispose());
            foreach (var database in _databases)
                await database.DisposeAsync();
        }
    }

    async Task CheckAsync(RestoreTarget target, CancellationToken cancel)
    {
        if (BackupFiles.IsWithin(home, backup.Folder))
            throw new SetupException($"{home} is inside the backup", "name another folder with --home");
        Settings.Check();
        if (!RestoreTarget.IsEmpty(home) && (Node is null || !File.Exists(Path.Combine(home, "genesis.json"))))
            throw Conflict($"{home} is not empty", "name an empty --home, or restore one node of it with --node");
        foreach (var folder in Folders)
        {
            var data = Settings.DataOf(folder);
            if (_data.ContainsValue(data))
                throw new SetupException($"several nodes would get the data folder {data}", "choose one with --node");
            if (BackupFiles.IsWithin(data, backup.Folder))
                throw new SetupException($"{data} is inside the backup", "name another data folder");
            if (!RestoreTarget.IsEmpty(data))
                throw Conflict($"{data} is not empty", "stop the node and move its data away; nothing is overwritten");
            _data[folder] = data;
        }
        progress("verifying the backup ...");
        if (await backup.VerifyAsync(Entries.FindAll(file => !(SkipsDamagedBlocks && file.IsBlocks)), cancel)
            is [var fault, ..])
        {
            throw new SetupException($"the backup is damaged: {fault}", $"{BackupManifest.DamageHint}; if `quil backup "
                + "verify` names only blocks, --skip-damaged-blocks restores the rest", SetupFault.Damaged);
        }
        backup.RequirePassphrase(Entries);
        foreach (var entry in Entries.Where(
            static file => Path.GetFileName(file.Path) is "genesis.json" or "cluster.key" or "node.key"))
        {
            var path = target.PathOf(entry);
            if (File.Exists(path)
                && !KeyLock.Current.Read(path).AsSpan().SequenceEqual(KeyLock.Current.Read(backup.PathOf(entry))))
            {
                throw Conflict($"{path} differs from the one in the backup",
                    "use a backup of this network and this node's key; if the file is damaged, move it away");
            }
        }
    }

    async Task<long> WriteAsync(RestoreTarget target, CancellationToken cancel)
    {
        target.MakeFolder(home);
        foreach (var data in Folders.Select(DataOf))
        {
            target.MakeFolder(data);
            // No node starts on the folder meanwhile.
            _locks.Add(JournalLock.Take(Path.Combine(data, Host.Node.JournalFile)));
            target.Own(Path.Combine(data, Host.Node.JournalFile + ".lock"));
        }
        foreach (var entry in Entries.Where(
            static file => !file.IsBlocks && file.Path != GenesisPath && Path.GetExtension(file.Path) != ".db"))
            await CopySmallFileAsync(target, entry, cancel);
        RequireCurrentKey();
        var inFiles = new List<string>();
        foreach (var folder in Folders)
        {
            var settings = Settings.Store(target, folder);
            if (backup.Manifest.Journals().Contains(folder.Split('/')[0]))
            {
                foreach (var path in (string[])[PendingRestore.CopyOf(settings), PendingRestore.NoteOf(settings)])
                    target.Write(path, PendingRestore.Text(_mark.Id, settings));
            }
            if (backup.Manifest.JournalOf(folder) is not { } journal)
                continue;
            if (settings.Journal.Store == JournalStoreSetting.Postgres)
                await LoadDatabaseAsync(target, settings, journal, DataOf(folder), cancel);
            else
                inFiles.Add(folder);
        }
        var blocks = 0L;
        foreach (var folder in Folders)
        {
            progress($"restoring the blocks of {folder} ...");
            target.MakeTree(DataFolder.BlobsOf(DataOf(folder)));
            blocks = await WriteBlocksAsync(DataOf(folder), cancel);
        }
        foreach (var folder in inFiles)
            await CopyJournalAsync(target, folder, cancel);
        foreach (var database in _databases)
            await database.CommitAsync();
        var genesis = Entries.First(static file => file.Path == GenesisPath);
        await target.CopyAsync(backup, genesis, target.PathOf(genesis), CancellationToken.None);
        if (Node is null)
            OwnerOnly.TryClose(home);
        return blocks;
    }

    /// <summary>In an existing home, a key is locked if the others there are.</summary>
    async Task CopySmallFileAsync(RestoreTarget target, BackupEntry entry, CancellationToken cancel)
    {
        var (from, to) = (backup.PathOf(entry), target.PathOf(entry));
        if (File.Exists(Path.Combine(home, "genesis.json")) && (entry.IsKey || KeyLock.IsLocked(from)))
            target.AddKey(to, KeyLock.Current.Read(from));
        else
            await target.CopyAsync(backup, entry, to, cancel);
    }

    void RequireCurrentKey()
    {
        if (Node is null || Path.Combine(home, Node, "node.key") is var file && !File.Exists(file))
            return;
        var key = NodeKeys.Read(Node, file).PublicKey;
        if (Roster.Read(home).Replaced.Exists(one => one.Key == key))
        {
            throw Conflict($"{Node} was replaced after this backup was created",
                $"use a newer backup, or run `quil shard replace {Node}`");
        }
    }

    async Task CopyJournalAsync(RestoreTarget target, string folder, CancellationToken cancel)
    {
        var slots = await CopyAsync(backup.Manifest.DataFile(folder, KeySlotFile.Name)!, KeySlotFile.Name);
        await SavedJournal.MarkAsync(slots, _mark);
        await CopyAsync(backup.Manifest.JournalOf(folder)!, Host.Node.JournalFile);

        async Task<string> CopyAsync(BackupEntry entry, string name)
        {
            var path = Path.Combine(DataOf(folder), name);
            await target.CopyAsync(backup, entry, path, cancel);
            return path;
        }
    }

    async Task LoadDatabaseAsync(
        RestoreTarget target, NodeSettings settings, BackupEntry entry, string data, CancellationToken cancel)
    {
        var node = settings.Node;
        var address = StoreSetup.AddressOf(settings.Journal.Postgres, NodeKeys.Read(node.Name, node.KeyFile));
        progress($"loading the journal of {node.Name} into {address} ...");
        _databases.Add(new PostgresRestore(address));
        var isIncremental = entry.Name == BackupManifest.ChangesName;
        var journal = isIncremental ? Path.Combine(data, "journal.loading") : backup.PathOf(entry);
        if (isIncremental)
            await target.CopyAsync(backup, entry, journal, cancel);
        var slots = Path.Combine(backup.Folder, entry.SlotsPath);
        if (!await _databases[^1].LoadAsync(journal, slots, _mark, cancel))
        {
            throw Conflict($"{address} already has a journal", "name an empty database with --set "
                + "quil.journal.postgres.database=NAME, or restore into a file with --set quil.journal.store=sqlite");
        }
        if (isIncremental)
            File.Delete(journal);
    }

    async Task<long> WriteBlocksAsync(string data, CancellationToken cancel)
    {
        // Without segments, since the restored journal may not have recorded the floor.
        using var store = DataFolder.OpenBlobs(data);
        var batch = new List<(Bytes32 Hash, byte[] Data)>();
        long count = 0, bytes = 0;
        foreach (var (hash, block) in backup.UsedBlocks(Skips == BlockSkipping.Unreadable))
        {
            cancel.ThrowIfCancellationRequested();
            if (block is null)
                continue;
            batch.Add((hash, block));
            (count, bytes) = (count + 1, bytes + block.Length);
            if (batch.Count < BatchBlocks && bytes < BatchBytes)
                continue;
            await StoreAsync(store, batch);
            bytes = 0;
        }
        foreach (var journal in Folders.Select(backup.Manifest.JournalOf))
        {
            foreach (var blob in journal is null ? [] : await SavedJournal.ReadLoggedBlobsAsync(backup.PathOf(journal)))
                batch.Add((JoinedHash.Of(blob), blob));
        }
        await StoreAsync(store, batch);
        foreach (var folder in Directory.GetDirectories(DataFolder.BlobsOf(data)))
            OwnerOnly.TryCloseFolders(folder);
        OwnerOnly.TryClose(data);
        return SkipsDamagedBlocks || count == backup.Manifest.Blocks ? count : throw new SetupException(
            $"only {count} of {backup.Manifest.Blocks} blocks could be read", BackupManifest.DamageHint,
            SetupFault.Damaged);
    }

    static async Task StoreAsync(BlobFolder store, List<(Bytes32 Hash, byte[] Data)> batch)
    {
        await Task.WhenAll(batch.Select(block => store.PutAsync(block.Hash, block.Data).AsTask()));
        batch.Clear();
    }

    bool IsChosen(string node) => Node is null || node == Node;

    string DataOf(string folder) => _data[folder];

    static SetupException Conflict(string cause, string hint) => new(cause, hint, SetupFault.Conflict);
}
