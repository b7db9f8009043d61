using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Stripes;

/// <summary>Writes restored atoms and rows to the empty journal of a node that has never run.</summary>
sealed class RestoreJournal(IJournal journal, RecoveryImport import, Instant now)
{
    const string Writer = "restore";

    readonly BatchCodec _batches = new();
    readonly CanonicalCodec<TableEvent> _table = new(TableEvent.Manifest);
    long _tableEvents;

    /// <summary>Null unless the rows had them.</summary>
    public NetworkSettings? Settings { get; private set; }

    public Task WriteStorageAsync(IEnumerable<HolderRecord> holders) => WriteAsync(import.StorageOps(holders), []);

    /// <exception cref="IOException">The journal did not store them.</exception>
    public async Task WriteAsync(IEnumerable<OpBody[]> atoms, IReadOnlyList<Row> rows)
    {
        foreach (var row in rows.Where(static row => row is { Key: NetworkSettings.Key, Value: not null }))
            Settings = NetworkSettings.Decode(row.Value!);
        StoredWrite[] writes =
        [
            .. import.BatchesOf(atoms).Select(one => Encode(one.Shard.JournalId, (long)one.Sequence, _batches, one)),
            .. import.EventsOf(rows).Select(one => Encode(TableActor.Id, ++_tableEvents, _table, one)),
        ];
        foreach (var result in await journal.Write(writes))
        {
            if (result.Outcome != WriteOutcome.Stored)
                throw new IOException(result.Error);
        }
    }

    StoredWrite Encode(string id, long number, IEventCodec codec, object payload) => new(id,
        [new JournalRow(number, now.Ticks, codec.Encode(payload), codec.Identifier, codec.Manifest, Writer)], null, 0);
}
