using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Carries out claimed deletions of one database or volume, and spares its <see cref="KeptObjects"/>. A host
/// may have written the lists, so it remembers and deletes only objects that exist.</summary>
sealed class HistoryEraser(DatabaseStore store, int objectsMax)
{
    /// <summary>The sizes of the history's objects that are not kept, and that no deletion has taken yet.</summary>
    Dictionary<string, long>? _unused;
    long _bytes;
    int _count;

    bool IsSpent => _count >= objectsMax;

    /// <param name="objectsMax">After about this many it stops, and leaves the unfinished records in place.</param>
    /// <returns>The size of the deleted objects.</returns>
    /// <exception cref="DatabaseException">A list of kept objects is unreadable.</exception>
    public static async Task<long> RunAsync(
        DatabaseStore store, IEnumerable<DatabaseDeletion> deletions, int objectsMax = int.MaxValue)
    {
        var eraser = new HistoryEraser(store, objectsMax);
        // Nothing names an upload that was never committed, so those need no list, and go first.
        foreach (var deletion in deletions.OrderBy(static one => one.From < one.To))
        {
            await (deletion.From < deletion.To ? eraser.DeleteHistoryAsync(deletion)
                : eraser.DeleteUploadAsync(deletion));
            if (eraser.IsSpent)
                break;
            await store.RunAsync(DatabaseToolCalls.Deleted(deletion));
        }
        return eraser._bytes;
    }

    async Task DeleteUploadAsync(DatabaseDeletion deletion)
    {
        if (deletion.Import is not { } prefix)
            return;
        for (var after = prefix; !IsSpent && await store.ListAsync(prefix, after) is [.., var last] page;
            after = last.Key)
            await DeleteAsync([.. page.Select(static one => (one.Key, one.Size))]);
    }

    async Task DeleteHistoryAsync(DatabaseDeletion deletion)
    {
        Invariant.Require(deletion.IsClaimed, "history is deleted only on a claimed record");
        var unused = _unused ??= await FindUnusedAsync(deletion);
        var (garbage, ranges) = (new List<(string, long)>(), deletion.Ranges().ToList());
        // Without its own list, it deletes less. The next prune finds the rest.
        await SharedObjects.VisitListAsync(store, deletion.List ?? ChunkObjects.None,
            listed => listed.ForEach(one => Take(one.Key)), tolerates: static damage => !damage.MayBeTemporary);
        unused.Keys.Where(key => ranges.Exists(range => range.Contains(key))).ToList().ForEach(Take);
        await DeleteAsync(garbage);

        void Take(string key)
        {
            if (unused.Remove(key, out var bytes))
                garbage.Add((key, bytes));
        }
    }

    Task DeleteAsync(List<(string Key, long Bytes)> garbage)
    {
        var some = garbage[..Math.Min(garbage.Count, objectsMax - _count)];
        (_count, _bytes) = (_count + some.Count, _bytes + some.Sum(static one => one.Bytes));
        return store.DeleteAsync(some.Select(static one => one.Key));
    }

    async Task<Dictionary<string, long>> FindUnusedAsync(DatabaseDeletion deletion)
    {
        var kept = await store.CallToolAsync<KeptObjects>(DatabaseToolCalls.Kept(deletion));
        var unused = new Dictionary<string, long>();
        var prefix = DatabaseObjects.PrefixOf(deletion.Database);
        for (var after = prefix; await store.ListAsync(prefix, after) is [.., var last] page;
            after = KeptRangeOf(last.Key)?.Before ?? last.Key)
        {
            foreach (var one in page.Where(one => KeptRangeOf(one.Key) is null))
                unused[one.Key] = one.Size;
        }
        foreach (var list in kept.Lists)
            await SharedObjects.VisitListAsync(store, list, listed => listed.ForEach(one => unused.Remove(one.Key)));
        return unused;

        ObjectRange? KeptRangeOf(string key) => kept.Ranges.FirstOrDefault(range => range.Contains(key));
    }
}
