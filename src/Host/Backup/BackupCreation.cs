using QuilActors.Crypto.Files;
using QuilActors.Host.Cluster;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Backup;

/// <summary>Creates one backup of nodes that may be running. The order makes it complete: deletions are suspended, then
/// all journals are fixed at nearly one moment, and only then are the blocks read. A node stores a block before the
/// event that names it.</summary>
/// <param name="progress">Gets a line for each step.</param>
sealed class BackupCreation(IReadOnlyList<BackupSource> sources, Action<string> progress)
{
    const int NamedBlocksMax = 20, ImageAttempts = 5;

    readonly List<string> _notes = [], _losses = [];
    readonly Dictionary<BackupSource, IDisposable> _holds = [];
    readonly Queue<(BackupSource Source, JournalImage Image)> _images = [];
    BackupReuse? _reuse;

    /// <summary>A backup whose unchanged data is not written again; null for a full copy.</summary>
    public BackupReader? Earlier { get; init; }

    /// <summary>Locks the keys in the backup. They are always locked if those of the home are.</summary>
    public bool LocksKeys { get; init; }

    /// <summary>Replaces the free space that the target's disk reports.</summary>
    public Func<long>? FreeBytes { get; init; }

    /// <summary>Replaces the system call that reads from a pack.</summary>
    public BlobPack.ReadAt? ReadPack { get; init; }

    /// <summary>Asks a node how far the histories of apps were pruned; null if it cannot tell.</summary>
    public Func<BackupSource, Task<IReadOnlyList<PrunedHistoryView>?>> ListPrunes { get; init; }
        = static _ => Task.FromResult<IReadOnlyList<PrunedHistoryView>?>(null);

    bool IsLocked
        => LocksKeys || sources.SelectMany(static one => one.Files()).Any(file => KeyLock.IsLocked(file.From));

    /// <param name="target">The absolute path of a folder that does not exist yet.</param>
    /// <exception cref="SetupException">No backup was created.</exception>
    public async Task<BackupManifest> RunAsync(string target, CancellationToken cancel)
    {
        using var writer = new BackupWriter(target, FreeBytes);
        try
        {
            Check(target);
            var (created, genesis) = (DateTimeOffset.UtcNow, GenesisSetup.Read(sources[0].Settings.Node.GenesisFile));
            if (Earlier is not null)
                await BeginReuseAsync(Earlier, writer, genesis, cancel);
            foreach (var source in sources.Where(static source => Directory.Exists(source.Blobs)))
                _holds.Add(source, await DeletionHold.TakeAsync(source.Blobs, cancel));
            await TakeImagesAsync();
            // After the images: a journal may depend on the newest entry of the recovery file.
            AddFiles(writer);
            var saved = await SaveImagesAsync(writer, cancel);
            _losses.AddRange(await JournalKeys.FindMissingSlotsAsync(writer.Folder, writer.Files));
            var blocks = await AddBlocksAsync(writer, cancel);
            NoteGaps(saved, genesis.MemberKeys.Count);
            await NoteHoldersAsync();
            await NoteLockAsync(writer);
            var format = Earlier is null ? BackupManifest.CurrentFormat : BackupManifest.IncrementalFormat;
            var manifest = new BackupManifest(format, created, $"{genesis.Filter}",
                [.. saved.Union(_holds.Keys).Select(static source => source.Folder)], blocks, _notes, _losses,
                writer.Files)
            { ReusedBytes = writer.ReusedBytes };
            writer.Commit(manifest);
            return manifest;
        }
        catch (Exception e) when (BackupFiles.Explain(e, target) is { } explained)
        {
            throw explained;
        }
        finally
        {
            foreach (var (_, image) in _images)
                await image.DisposeAsync();
            foreach (var hold in _holds.Values)
                hold.Dispose();
        }
    }

    void Check(string target)
    {
        if (Path.Exists(target))
            throw new SetupException($"{target} already exists", "name a new folder", SetupFault.Conflict);
        if (!Directory.Exists(Path.GetDirectoryName(target)))
            throw new SetupException($"there is no folder {Path.GetDirectoryName(target)}", "create or mount it first");
        if (Earlier is not null && BackupFiles.IsWithin(target, Earlier.Folder))
            throw new SetupException($"{target} is inside the earlier backup", "name a folder beside it");
        foreach (var source in sources)
        {
            var node = source.Settings.Node;
            if (BackupFiles.IsWithin(target, node.Data))
                throw new SetupException($"{target} is inside the data of {source.Node}", "name a folder outside it");
            if (sources.Count(other => other.Settings.Node.Data == node.Data) > 1)
                throw new SetupException($"several nodes name the data folder {node.Data}", "choose one with --node");
            if (DeletionHold.IsHeld(source.Blobs))
                throw new SetupException($"a backup of {source.Node} is running", "wait for it", SetupFault.Conflict);
            RequiredKeys.CheckClusterKey(node.ClusterKeyFile, source.Home, node.Data);
            RequiredKeys.CheckAccessKey(node.AccessKeyFile);
        }
    }

    async Task BeginReuseAsync(BackupReader earlier, BackupWriter writer, Genesis genesis, CancellationToken cancel)
    {
        if (earlier.Manifest.Network != $"{genesis.Filter}")
        {
            throw new SetupException($"{earlier.Folder} is a backup of another network",
                "name a backup of this one, or leave out --reuse", SetupFault.Conflict);
        }
        progress("verifying the earlier backup ...");
        _reuse = new BackupReuse(earlier, writer);
        _notes.AddRange(await _reuse.LinkAsync(cancel));
    }

    /// <summary>A prune through any member deletes objects at once. Images from that moment could have the deletions,
    /// and also the rows that name those objects.</summary>
    async Task TakeImagesAsync()
    {
        for (var attempt = 0; attempt < ImageAttempts; attempt++)
        {
            var before = await Task.WhenAll(sources.Select(ListPrunes));
            foreach (var node in sources.GroupBy(static source => source.Node))
                await TakeImageAsync(node);
            var unchanged = await Task.WhenAll(sources.Zip(before, async (source, earlier)
                => earlier is null || (await ListPrunes(source))?.Except(earlier).Any() == false));
            if (!unchanged.Contains(false))
                return;
            _losses.Clear();
            while (_images.TryDequeue(out var taken))
                await taken.Image.DisposeAsync();
        }
        throw new SetupException("the history of an app is being pruned", "try again afterwards", SetupFault.Conflict);
    }

    async Task TakeImageAsync(IEnumerable<BackupSource> machines)
    {
        foreach (var source in machines)
        {
            var (node, journal) = (source.Settings.Node, source.Settings.Journal);
            try
            {
                var image = StoppedJournal.FileOf(source.Settings) is { } file
                    ? await SqliteImage.TakeAsync(file, Path.Combine(node.Data, KeySlotFile.Name))
                    : await PostgresImage.TakeAsync(
                        StoreSetup.AddressOf(journal.Postgres, NodeKeys.Read(node.Name, node.KeyFile)));
                if (image is null)
                    continue;
                _images.Enqueue((source, image));
                if (JournalKeys.IsForeign(image.SlotOf(Keystore.SlotId), node.KeyFile))
                {
                    throw new SetupException(
                        $"the key slots in {node.Data} do not open with the key of {source.Node}: that folder belongs "
                        + "to another node, or they are damaged",
                        "name the node that owns it with --node, and back up each container from inside; if the "
                        + "folder is right, back up the other nodes with --node", SetupFault.Conflict);
                }
            }
            catch (JournalCorruptException e)
            {
                _losses.Add(e.Cause);
            }
            return;
        }
    }

    void AddFiles(BackupWriter writer)
    {
        var added = new Dictionary<string, byte[]>();
        foreach (var source in sources)
        {
            writer.Add($"{BackupManifest.HomePrefix}{source.Folder}/node.conf", source.PortableSettings());
            foreach (var (from, to) in source.Files())
            {
                var content = KeyLock.Current.Read(from);
                if (added.TryAdd(to, content))
                {
                    writer.Add(BackupManifest.HomePrefix + to,
                        IsLocked && source.IsSecret(to) ? KeyLock.Current.Lock(content) : content);
                }
                else if (!added[to].AsSpan().SequenceEqual(content))
                {
                    throw new SetupException($"{from} differs from the {to} of another node, or changed just now",
                        "try again, or back up each node by itself with --node", SetupFault.Conflict);
                }
            }
        }
    }

    async Task<List<BackupSource>> SaveImagesAsync(BackupWriter writer, CancellationToken cancel)
    {
        var saved = new List<BackupSource>();
        while (_images.TryDequeue(out var next))
        {
            // Released as early as possible: the node's write-ahead log grows until then.
            await using var image = next.Image;
            progress($"copying the journal of {next.Source.Node} ...");
            try
            {
                var data = $"{BackupManifest.HomePrefix}{next.Source.Folder}/data";
                await writer.AddJournalAsync(data, image, _reuse?.LayersOf(data) ?? [], cancel);
                saved.Add(next.Source);
            }
            catch (JournalCorruptException)
            {
                _losses.Add($"the journal in {next.Source.Settings.Node.Data} is damaged");
            }
        }
        return saved.Count > 0 ? saved
            : _losses.Count > 0 ? throw new SetupException(_losses[0], StoppedJournal.DamageHint, SetupFault.Damaged)
            : throw new SetupException($"found no journal, for example in {sources[0].Settings.Node.Data}",
                "run this on the node's machine, with the --config and --set that the node is started with");
    }

    async Task<int> AddBlocksAsync(BackupWriter writer, CancellationToken cancel)
    {
        progress("copying the blocks ...");
        var collector = new BlobCollector(NativeFiles.OpenUnlocked, ReadPack)
        {
            TryReuse = hash => _reuse?.TryUse(hash) == true,
        };
        writer.AddBlocks(_holds.Keys.SelectMany(source => collector.Read(source.Blobs)), cancel);
        _reuse?.Finish(cancel);
        var damaged = collector.Damaged.ToList();
        // A restore takes the blocks that a power loss tore from the journals.
        foreach (var journal in writer.Files.Where(file => file.IsJournal && damaged.Count > 0))
        {
            var logged = await SavedJournal.ReadLoggedBlobsAsync(Path.Combine(writer.Folder, journal.Path));
            damaged = [.. damaged.Except(logged.Select(static blob => JoinedHash.Of(blob)))];
        }
        _losses.AddRange(damaged.Take(NamedBlocksMax).Select(hash => collector.WasUnreadable(hash)
            ? $"block {hash} cannot be read: check the disk, and back up again"
            : $"block {hash} has no intact copy here"));
        if (damaged.Count > NamedBlocksMax)
            _losses.Add($"{damaged.Count - NamedBlocksMax} more blocks have no readable, intact copy here");
        _losses.AddRange(collector.UnreadablePacks.Select(
            static pack => $"a part of {pack} cannot be read: blocks that only that part held are missing"));
        _notes.AddRange(collector.FilesWithDamagedHeaders.Select(static file
            => $"{file} has a damaged record header, so a block may be missing: restart its node, run "
                + "`quil fs check`, and back up again if that repairs a block"));
        return collector.Count;
    }

    async Task NoteHoldersAsync()
    {
        var holders = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var source in _holds.Keys)
            holders.UnionWith(await BlobCollector.HoldersAsync(source.Blobs));
        if (holders.Count == 0)
            return;
        _notes.Add($"striped blocks are not included: they are on the holders {string.Join(", ", holders)}");
        _notes.Add("if all members are restored from it, an object is readable only if its stripes have not been "
            + "deleted or rewritten since; `quil account restore` has no such limit, so keep the 24 words too");
    }

    async Task NoteLockAsync(BackupWriter writer)
    {
        if (!IsLocked)
            return;
        _notes.Add("its keys are locked: a restore needs the passphrase");
        foreach (var journal in writer.Files.Where(static file => file.IsJournal))
        {
            var state = await SavedJournal.ReadEncryptionAsync(Path.Combine(writer.Folder, journal.Path));
            if (state is not { IsOn: true, IsComplete: true })
                _notes.Add($"the journal of {journal.Node} has names in plain text: run `quil encryption enable`");
        }
    }

    void NoteGaps(List<BackupSource> saved, int founders)
    {
        var nodes = DevnetFile.Read(sources[0].Home)?.NodeCount ?? founders;
        if (saved.Count < nodes)
        {
            _notes.Add($"it has the journals of {saved.Count} of {nodes} nodes" + (2 * saved.Count >= nodes ? ""
                : ": to restore the whole network, you also need backups of the others"));
        }
        foreach (var source in saved)
        {
            if (!File.Exists(source.Settings.Node.KeyFile))
                _losses.Add($"the key of {source.Node} is missing");
            if (Path.TrimEndingDirectorySeparator(source.Settings.Node.Data) is var data
                && data != Path.GetFullPath(Path.Combine(source.Home, source.Folder, "data")))
            {
                _notes.Add($"{source.Node} keeps its data in {data}: to restore it there, pass --node {source.Node} "
                    + $"--set {SettingsText.Data}={data}");
            }
            if (source.Settings.PassphraseFile is { } file)
                _notes.Add($"the passphrase of {source.Node} ({file}) is left out on purpose: keep it separately");
            if (source.Settings.Cluster is not null)
                _notes.Add($"{source.Node} is a cluster: blocks that are only on other hosts are not included");
        }
    }
}
