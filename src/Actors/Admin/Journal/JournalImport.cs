using Akka.Actor;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Admin.Journal;

/// <summary>A stream cannot be imported as it is.</summary>
sealed class ImportRefusedException(string message, string hint) : Exception(message)
{
    public string Hint { get; } = hint;
}

/// <summary>Imports exported events and snapshots. Existing records are skipped, so an interrupted import can be
/// repeated.</summary>
sealed class JournalImport(ActorSystem system)
{
    /// <summary>The manifest of a temporary row that restores an emptied stream's highest sequence number.</summary>
    public const string DeletedManifest = "deleted";

    const int BatchEventsMax = 500;
    const long BatchBytesMax = 1 << 20;

    readonly EventStores _store = system.Events();

    IJournal Journal => _store.Journal!;

    /// <inheritdoc cref="JournalAdmin.ImportAsync" />
    public async Task<ImportedView> RunAsync(IAsyncEnumerable<JournalRecord> records)
    {
        await CompareAsync(records);
        return await StoreAsync(records);
    }

    async Task CompareAsync(IAsyncEnumerable<JournalRecord> records)
    {
        var ids = new HashSet<string>(StringComparer.Ordinal);
        var id = "";
        HistoryComparison? stream = null;
        try
        {
            await foreach (var record in records)
            {
                if (stream is null || record.Id != id)
                {
                    await EndAsync();
                    id = record.Id;
                    RequireUnwritten(id);
                    if (!ids.Add(id))
                        throw new ImportRefusedException($"{id} is in the import twice", "import one export at a time");
                    stream = new HistoryComparison(id, await Journal.Highest(id), Journal, _store.Snapshots);
                }
                await stream.AddAsync(record);
            }
            stream?.End();
        }
        finally
        {
            if (stream is not null)
                await stream.DisposeAsync();
        }

        async Task EndAsync()
        {
            if (stream is null)
                return;
            stream.End();
            await stream.DisposeAsync();
        }
    }

    async Task<ImportedView> StoreAsync(IAsyncEnumerable<JournalRecord> records)
    {
        var batch = new List<StoredWrite>();
        var (id, highest, bytes) = ("", 0L, 0L);
        var (events, snapshots, known) = (0L, 0L, 0L);
        await foreach (var record in records)
        {
            if (record.Id != id)
            {
                await FlushAsync();
                (id, highest) = (record.Id, await Journal.Highest(record.Id));
            }
            if (record.IsSnapshot)
            {
                await FlushAsync();
                if (await SaveAsync(record))
                    snapshots++;
                else
                    known++;
                continue;
            }
            if (record.Number <= highest)
                known++;
            else
            {
                batch.Add(new StoredWrite(id, [RowOf(record)], null, 0));
                bytes += record.Payload.Length;
            }
            if (record.IsDeleted || batch.Count == BatchEventsMax || bytes >= BatchBytesMax)
                await FlushAsync();
            if (record.IsDeleted)
                await DeleteAsync(record);
        }
        await FlushAsync();
        return new ImportedView(events, snapshots, known);

        async Task FlushAsync()
        {
            if (batch.Count == 0)
                return;
            foreach (var result in await Journal.Write(batch))
            {
                if (result.Outcome != WriteOutcome.Stored)
                    throw new ImportRefusedException(
                        result.Error!, "earlier events were stored; run `quil journal verify` on the source");
            }
            events += batch.Count;
            batch.Clear();
            bytes = 0;
        }
    }

    static JournalRow RowOf(JournalRecord record) => new(record.Number, record.Created, record.Payload,
        record.Identifier, record.IsDeleted ? DeletedManifest : record.Manifest, record.Writer, record.Tags);

    // Also removes a temporary row left by an interrupted import.
    async Task DeleteAsync(JournalRecord record)
    {
        await foreach (var row in Journal.Replay(record.Id, record.Number, record.Number, 1))
        {
            if (row.Manifest == DeletedManifest)
                await Journal.DeleteTo(record.Id, record.Number);
        }
    }

    /// <summary>False if it is there already.</summary>
    async Task<bool> SaveAsync(JournalRecord record)
    {
        var snapshots = _store.Snapshots!;
        if (await snapshots.Load(record.Id, SnapshotAdmin.Only(record.Number)) is not null)
            return false;
        await snapshots.Save(new SnapshotRow(
            record.Id, record.Number, record.Created, record.Payload, record.Identifier, record.Manifest));
        return true;
    }

    /// <summary>Two writers of one stream would fence each other.</summary>
    void RequireUnwritten(string id)
    {
        if (PersistentActors.Of(system).Paths().TryGetValue(id, out var path))
            throw new ImportRefusedException($"{path} writes the stream {id}",
                "stop the node; import then writes to its files");
    }
}
