using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Carries out claimed deletions of one database or volume, and spares its <see cref="KeptObjects"/>.
/// </summary>
sealed class HistoryEraser(DatabaseStore store)
{
    /// <summary>The objects that remaining snapshots list, and those that were just deleted.</summary>
    readonly HashSet<string> _listed = [], _deleted = [];
    KeptObjects? _kept;

    /// <returns>The size of the deleted objects.</returns>
    /// <exception cref="DatabaseException">A list of kept objects is unreadable.</exception>
    public static async Task<long> RunAsync(DatabaseStore store, IEnumerable<DatabaseDeletion> deletions)
    {
        var (eraser, bytes) = (new HistoryEraser(store), 0L);
        // Nothing names an upload that was never committed, so those need no list, and go first.
        foreach (var deletion in deletions.OrderBy(static one => one.From < one.To))
        {
            bytes += deletion.From < deletion.To ? await eraser.DeleteHistoryAsync(deletion)
                : deletion.Import is { } upload ? await store.DeleteAsync(ObjectRange.Under(upload), _ => false) : 0;
            await store.RunAsync(DatabaseToolCalls.Deleted(deletion));
        }
        return bytes;
    }

    async Task<long> DeleteHistoryAsync(DatabaseDeletion deletion)
    {
        Invariant.Require(deletion.IsClaimed, "history is deleted only on a claimed record");
        _kept ??= await ReadKeptAsync(deletion);
        // Without its own list, it deletes less. The next prune finds the rest.
        var listed = await SharedObjects.ReadListAsync(
            store, deletion.List ?? ChunkObjects.None, tolerates: static damage => !damage.MayBeTemporary);
        var garbage = listed.FindAll(one => DatabaseObjects.IsOf(deletion.Database, one.Key) && !IsSkipped(one.Key));
        Invariant.Require(!garbage.Exists(one => _listed.Contains(one.Key)), "no listed object is deleted");
        await store.DeleteAsync(garbage.Select(static one => one.Key));
        var bytes = garbage.Sum(static one => one.Bytes);
        foreach (var range in deletion.Ranges())
            bytes += await store.DeleteAsync(range, IsSkipped);
        return bytes;
    }

    async Task<KeptObjects> ReadKeptAsync(DatabaseDeletion deletion)
    {
        try
        {
            var kept = await store.CallToolAsync<KeptObjects>(DatabaseToolCalls.Kept(deletion));
            foreach (var list in kept.Lists)
                _listed.UnionWith((await SharedObjects.ReadListAsync(store, list)).Select(static one => one.Key));
            return kept;
        }
        catch (Refusal older) when (older.Code == Refusal.NoAction && deletion.List is null)
        {
            // No snapshot shares objects while a member of 0.5.0 can lead.
            return new([], []);
        }
    }

    /// <summary>Accepts each key at most once.</summary>
    bool IsSkipped(string key)
        => _listed.Contains(key) || !_deleted.Add(key) || _kept!.Ranges.Any(range => range.Contains(key));
}
