using Akka.Actor;
using Akka.Persistence;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Admin.Journal;

/// <summary>Snapshot administration: lists, creates and deletes actor snapshots.</summary>
sealed class SnapshotAdmin
{
    readonly ActorSystem _system;
    readonly ISnapshots _snapshots;
    readonly ISnapshotCatalog _catalog;

    SnapshotAdmin(ActorSystem system, ISnapshots snapshots, ISnapshotCatalog catalog)
        => (_system, _snapshots, _catalog) = (system, snapshots, catalog);

    /// <summary>Returns null if the system has no snapshot store or the store has no catalog.</summary>
    public static SnapshotAdmin? Of(ActorSystem system)
        => system.Events().Snapshots is { } snapshots and ISnapshotCatalog catalog
            ? new SnapshotAdmin(system, snapshots, catalog)
            : null;

    /// <summary>Lists a stream's snapshots, oldest first.</summary>
    public async Task<IReadOnlyList<SnapshotView>> ListAsync(string id)
        => [.. (await _catalog.List(id)).Select(one => new SnapshotView(
            one.Id, one.SequenceNumber, new Instant(one.Created), one.Manifest, one.Bytes))];

    /// <summary>Stores the present state of a running actor; null if none has this id.</summary>
    /// <exception cref="NotSupportedException">This kind of actor takes no snapshots.</exception>
    public async Task<SnapshotView?> CreateAsync(string id, TimeSpan timeout)
    {
        if (await PersistentActors.Of(_system).TakeSnapshot(id, timeout) is not { } row)
            return null;
        await _snapshots.Save(row);
        return new SnapshotView(id, row.SequenceNumber, new Instant(row.Created), row.Manifest, row.Snapshot.Length);
    }

    /// <summary>Deletes one; false if it is not there.</summary>
    /// <exception cref="InvalidOperationException">It is the only snapshot, and events that it covers were
    /// deleted.</exception>
    public async Task<bool> DeleteAsync(string id, long number)
    {
        var all = await _catalog.List(id);
        if (all.All(one => one.SequenceNumber != number))
            return false;
        if (all.Count == 1 && !await HasAllEventsAsync(id, number))
        {
            throw new InvalidOperationException(
                $"cannot delete the only snapshot of {id}: its events before {number} are deleted");
        }
        await _snapshots.Delete(id, Only(number));
        return true;
    }

    /// <summary>The criteria of one snapshot.</summary>
    internal static SnapshotSelectionCriteria Only(long number) => new(number, DateTime.MaxValue, number);

    /// <summary>Loads a stream's snapshots, oldest first; empty if the store has no catalog.</summary>
    internal static async IAsyncEnumerable<SnapshotRow> AllAsync(EventStores store, string id)
    {
        if (store.Snapshots is not { } snapshots || snapshots is not ISnapshotCatalog catalog)
            yield break;
        foreach (var one in await catalog.List(id))
        {
            if (await snapshots.Load(id, Only(one.SequenceNumber)) is { } row)
                yield return row;
        }
    }

    async Task<bool> HasAllEventsAsync(string id, long number)
    {
        await foreach (var first in _system.Events().Journal!.Replay(id, 1, number, 1))
            return first.SequenceNumber == 1;
        return false;
    }
}
