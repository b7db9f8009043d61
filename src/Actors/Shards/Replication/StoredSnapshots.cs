using Akka.Persistence;
using QuilActors.Actors.Persistence;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Shards;

/// <summary>A <see cref="PagedSnapshot"/> whose pages have been merged.</summary>
/// <param name="Header">Has no ops.</param>
sealed record LoadedSnapshot(ShardSnapshot Header, SnapshotReceiver Gathered);

/// <summary>Reads the snapshots of a shard outside its actor.</summary>
sealed class StoredSnapshots(EventStores stores, string stream)
{
    public async Task<LoadedSnapshot> LoadAsync(PagedSnapshot paged, Func<VersionVector, SnapshotReceiver> newReceiver)
    {
        LoadedSnapshot? loaded = null;
        await paged.ReadPagesAsync(stores, stream, stored =>
        {
            var page = stored.Unpack();
            loaded ??= new LoadedSnapshot(page with { Ops = OpSequence.Of([]) }, newReceiver(page.Versions));
            return loaded.Gathered.RunAsync(() =>
            {
                loaded.Gathered.Add(page);
                return true;
            });
        });
        return loaded ?? throw new InvalidDataException("the snapshot lists no pages");
    }

    /// <summary>Finds a snapshot whose events were not all deleted before the shard stopped, and verifies it.</summary>
    /// <returns>The last event that it covers; 0 if there is none.</returns>
    public async Task<long> FindUntrimmedAsync()
    {
        if (stores.Snapshots is not { } snapshots || await JournalRows.FirstAsync(stores, stream) is not { } first)
            return 0;
        var later = new SnapshotSelectionCriteria(long.MaxValue, DateTime.MaxValue, first.SequenceNumber + 1);
        if (await snapshots.Load(stream, later) is not { } row)
            return 0;
        if (stores.Decode(row.Identifier, row.Manifest, row.Snapshot) is PagedSnapshot paged)
            await paged.VerifyAsync(stores, stream);
        return row.SequenceNumber;
    }
}
