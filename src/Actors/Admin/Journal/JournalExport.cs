using Akka.Actor;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Admin.Journal;

/// <summary>Copies events and snapshots out of a journal, for an import.</summary>
sealed class JournalExport(ActorSystem system, JournalAdmin desk)
{
    readonly EventStores _store = system.Events();

    IJournal Journal => _store.Journal!;

    /// <summary>Exports one stream, or all if <paramref name="id"/> is null: first its events, then its snapshots. If
    /// all its events are deleted, a marker preserves the highest sequence number.</summary>
    public async IAsyncEnumerable<JournalRecord> RunAsync(string? id)
    {
        if (id is not null)
        {
            await foreach (var record in ExportOneAsync(id))
                yield return record;
            yield break;
        }
        await foreach (var stream in desk.StreamsAsync())
        {
            await foreach (var record in ExportOneAsync(stream.Id))
                yield return record;
        }
    }

    async IAsyncEnumerable<JournalRecord> ExportOneAsync(string id)
    {
        // Read this first, so that a stream created during the export is not mistaken for an emptied one.
        var highest = await Journal.Highest(id);
        var isEmpty = true;
        await foreach (var row in Journal.Replay(id, 1, long.MaxValue, long.MaxValue))
        {
            isEmpty = false;
            yield return RecordOf(id, row);
        }
        if (isEmpty && highest > 0)
            yield return new JournalRecord { Id = id, Number = highest, IsDeleted = true, Payload = [] };
        await foreach (var row in SnapshotAdmin.AllAsync(_store, id))
            yield return RecordOf(row);
    }

    /// <summary>An event as a record.</summary>
    static JournalRecord RecordOf(string id, JournalRow row) => new()
    {
        Id = id,
        Number = row.SequenceNumber,
        Created = row.Created,
        Identifier = row.Identifier,
        Manifest = row.Manifest,
        Writer = row.WriterUuid,
        Tags = row.Tags,
        Payload = row.Message,
    };

    static JournalRecord RecordOf(SnapshotRow row) => new()
    {
        Id = row.Id,
        Number = row.SequenceNumber,
        Created = row.Created,
        Identifier = row.Identifier,
        Manifest = row.Manifest,
        IsSnapshot = true,
        Payload = row.Snapshot,
    };
}
