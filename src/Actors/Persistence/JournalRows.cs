using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Persistence;

/// <summary>Reads single rows of a journal without recovering its actor.</summary>
static class JournalRows
{
    /// <summary>The first event that a stream still has; null for none.</summary>
    public static Task<JournalRow?> FirstAsync(EventStores store, string id)
        => OneAsync(store, id, 1, long.MaxValue);

    public static async Task<JournalRow?> OneAsync(EventStores store, string id, long from, long to)
    {
        await foreach (var row in store.Journal!.Replay(id, from, to, 1))
            return row;
        return null;
    }
}
