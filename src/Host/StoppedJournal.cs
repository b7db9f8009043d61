using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Systems;
using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;

namespace QuilActors.Host;

/// <summary>Direct access to a stopped node's journal. No node can start on the file while it is open.</summary>
sealed class StoppedJournal : IJournalAccess
{
    internal const string DamageHint = JournalCorruptException.Remedy;

    readonly Stack<Func<ValueTask>> _cleanups;
    readonly ActorSystem _system;
    readonly JournalAdmin _journalAdmin;
    readonly JournalDatabase? _database;

    /// <summary>Address of the node; null where only a file was named.</summary>
    Bytes32? _owner;

    StoppedJournal(EventStoresSetup stores, Stack<Func<ValueTask>> ends)
    {
        (_cleanups, _database) = (ends, stores.Database);
        _system = NodeSystem.Create("journal", stores);
        ends.Push(() => new ValueTask(_system.Terminate()));
        NodeSupervisor.RegisterCodecs(_system);
        _journalAdmin = JournalAdmin.Of(_system)!;
    }

    /// <param name="file">Made when it is not there, e.g. <c>~/.quil/n1/data/journal.db</c>.</param>
    /// <exception cref="SetupException">It is damaged, or in use by a running node.</exception>
    public static StoppedJournal Open(string file)
    {
        try
        {
            var isNew = !File.Exists(file);
            var store = SqliteStore.Open(file);
            if (isNew)
                DataFolder.TryRestrictJournal(file);
            return new StoppedJournal(new EventStoresSetup(store.Database), new([store.DisposeAsync]));
        }
        catch (JournalFaultException e)
        {
            throw StartErrors.Explain(e)!;
        }
    }

    /// <summary>Opens the journal that the settings of a node name.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="toWrite">Keeps the node from starting meanwhile, on other machines too.</param>
    /// <exception cref="SetupException">It is damaged, cannot be reached, or in use by a running node.</exception>
    public static async Task<StoppedJournal> OpenAsync(NodeSettings settings, bool toWrite)
    {
        if (FileOf(settings) is { } file)
        {
            if (!File.Exists(settings.Node.KeyFile))
                return Open(file);
            var owner = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
            return await OpenAsync(file, async journal =>
            {
                await journal.UseKeyAsync(owner, settings, toWrite);
                // An export has only events, so blocks that a power loss left in the journal go back to their pack.
                if (journal._database?.Appender?.Blobs is { Position: > 0 } log)
                {
                    using var blobs = DataFolder.OpenBlobs(settings.Node.Data);
                    if (!await blobs.RecoverAsync(log))
                    {
                        throw new SetupException($"cannot restore the newest blocks from {file}",
                            "keep that file, and free space or check the disk");
                    }
                }
            });
        }
        var ends = new Stack<Func<ValueTask>>();
        try
        {
            var identity = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
            if (toWrite)
            {
                var owned = await StoreSetup.OpenStoppedAsync(settings, identity, ends.Push);
                return new StoppedJournal(owned.Actors, ends) { _owner = identity.Address };
            }
            var store = await StoreSetup.OpenToReadAsync(settings.Journal.Postgres, identity);
            ends.Push(store.DisposeAsync);
            await StorageEncryption.AttachAsync(store.Database, identity.Seed);
            return new StoppedJournal(new EventStoresSetup(store.Database), ends) { _owner = identity.Address };
        }
        catch (Exception e)
        {
            await EndAsync(ends);
            if (StartErrors.Explain(e) is { } explained)
                throw explained;
            throw;
        }
    }

    /// <summary>The file that has the journal of a node; null where a database has it.</summary>
    public static string? FileOf(NodeSettings settings) => settings.Journal.Store == JournalStoreSetting.Sqlite
        ? Path.Combine(settings.Node.Data, Node.JournalFile)
        : null;

    public Task<JournalView> ListAsync(string after, CancellationToken cancel)
        => _journalAdmin.ListAsync(after, JournalAdmin.PageMax);

    public Task<JournalPageView?> EventsAsync(string id, long from, long to, CancellationToken cancel)
        => _journalAdmin.EventsAsync(id, from, to, JournalAdmin.PageMax);

    public IAsyncEnumerable<JournalCheckView> CheckAsync(CancellationToken cancel) => _journalAdmin.CheckAsync();

    /// <summary>Node names are not available offline.</summary>
    public IAsyncEnumerable<FrameAccountView> ExplainAsync(AccountQuery query, CancellationToken cancel)
        => EarningsAuditor.Of(_system)!.ExplainAsync(query, static _ => "", [], cancel);

    public Task<IReadOnlyList<EarningEntryView>> HistoryAsync(string since, CancellationToken cancel)
        => !Since.TryParse(since, out var span)
            ? throw new SetupException($"'{since}' is not a valid duration", "use a number with s, m, h or d, e.g. 90m")
            : _owner is not { } owner
            ? throw new SetupException(
                "a journal file does not identify its node", "leave --file out and name the node with --node")
            : EarningsAuditor.Of(_system)!.HistoryAsync(owner, span, cancel);

    public IAsyncEnumerable<JournalRecord> ExportAsync(string? id, CancellationToken cancel)
        => new JournalExport(_system, _journalAdmin).RunAsync(id);

    public async Task<ImportedView> ImportAsync(IAsyncEnumerable<JournalRecord> records, CancellationToken cancel)
    {
        if (_database is { Cipher.Key: null } && await EncryptionState.ReadAsync(_database) is { IsOn: true })
        {
            throw new SetupException($"{_database.Name} is encrypted, so an import needs the key of its node",
                "leave --file out and name the node with --node");
        }
        try
        {
            // The records may have any format that this program writes.
            await _database!.RequireLevel(ChainLevel.Floor);
            var imported = await _journalAdmin.ImportAsync(records);
            if (_database is SqliteFile file)
                await RequiredKeys.AllowImportedJournalAsync(file.Journal, Path.GetDirectoryName(file.Name)!);
            return imported;
        }
        catch (ImportRefusedException e)
        {
            throw new SetupException(e.Message, e.Hint, SetupFault.Conflict);
        }
    }

    public ValueTask DisposeAsync() => EndAsync(_cleanups);

    /// <summary>Opens a file, with the key beside its data folder if it is encrypted with that.</summary>
    internal static Task<StoppedJournal> OpenFileAsync(string file) => OpenAsync(file, async journal =>
    {
        var keyFile = Path.GetFullPath(Path.Combine(file, "..", "..", "node.key"));
        if (!File.Exists(keyFile))
            return;
        var state = await EncryptionState.ReadAsync(journal._database!);
        // An encrypted node would refuse a journal that was imported in plain text.
        if (state is null && StorageEncryption.HasEncryptedIndexes(Path.GetDirectoryName(Path.GetFullPath(file))!))
            await StorageEncryption.BeginAsync(journal._database!, SecretFile.ReadKey(keyFile));
        else if (state is { NeedsKey: true } && SecretFile.ReadKey(keyFile) is var seed && state.Accepts(new(seed)))
            await StorageEncryption.AttachAsync(journal._database!, seed);
    });

    static async Task<StoppedJournal> OpenAsync(string file, Func<StoppedJournal, Task> prepare)
    {
        var journal = Open(file);
        try
        {
            await prepare(journal);
            return journal;
        }
        catch (Exception e)
        {
            await journal.DisposeAsync();
            throw StartErrors.Explain(e) ?? e;
        }
    }

    async Task UseKeyAsync(NodeIdentity identity, NodeSettings settings, bool toWrite)
    {
        _owner = identity.Address;
        if (toWrite)
            await StorageEncryption.StartAsync(_database!, identity.Seed, settings);
        else
            await StorageEncryption.AttachAsync(_database!, identity.Seed);
    }

    static async ValueTask EndAsync(Stack<Func<ValueTask>> ends)
    {
        while (ends.TryPop(out var end))
            await end();
    }
}
