using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Rebuilds the dirty blocks that a primary's disk has damaged and that the app has not asked for since. Until
/// then the copy can store no snapshot, which would replace the log that has them.</summary>
static class BlockRepairer
{
    /// <summary>A block that the history lacks as well becomes lost, and the next snapshot names its file.</summary>
    public static async Task RunAsync(DatabaseStore store, ExtentState state)
    {
        if (state.Copy.Usage.Unrepaired == 0)
            return;
        foreach (var (key, _) in await state.Copy.SelectAsync(ObjectChoice.Unrepaired, 0))
        {
            store.ThrowIfCancelled();
            await state.Copy.ApplyAsync(ExtentAction.Dissolve, key, await TryRebuildAsync(state.Copy, key));
        }
    }

    static async Task<ReadOnlyMemory<byte>> TryRebuildAsync(IVolumeExtents copy, string key)
    {
        try
        {
            return await copy.FetchAsync(key);
        }
        catch (DatabaseException damage) when (damage is { Fault: DatabaseFault.Damaged, MayBeTemporary: false })
        {
            return default;
        }
    }
}
