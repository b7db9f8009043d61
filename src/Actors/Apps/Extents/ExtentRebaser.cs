using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Moves a copy's base to a newer snapshot, so that the earlier ones may expire. It first makes dirty what
/// that snapshot does not cover, such as deleted files that are still open, whose objects would expire under them.
/// </summary>
sealed class ExtentRebaser(DatabaseStore store, ExtentState state)
{
    /// <summary>A restored copy has exactly the extents of the snapshot at which the restore began.</summary>
    public async Task OnRestoredAsync(RestorePlan plan)
    {
        var root = (await SharedObjects.RootOfAsync(store, plan)).Position.Sequence;
        state.OnLoaded(new(root, IsAdopted: true, IndexedTo: root));
    }

    /// <param name="plan">The content must have reached its snapshot.</param>
    public async Task RunAsync(RestorePlan plan, long spareBytes)
    {
        var root = await SharedObjects.RootOfAsync(store, plan);
        var sequence = root.Position.Sequence;
        if (state.Base is null)
            state.OnLoaded(new(sequence, IsAdopted: false, IndexedTo: sequence));
        if (state.Base!.IsAdopted && state.Base.Snapshot >= sequence)
            return;
        var hasExpired = state.Base.Snapshot < plan.SharesFrom;
        var (isIntact, unlisted) = await AdoptAsync(root);
        if (!isIntact && !hasExpired)
            return;
        var fits = unlisted.Sum(static one => one.AbsentBytes) <= Math.Max(spareBytes, DiskPolicy.SmallAppBytes);
        if (!fits && !hasExpired)
            throw DatabaseException.DiskFull();
        var checker = new ObjectChecker(store, state);
        if (fits && await checker.ApplyAsync(ExtentAction.Dissolve, unlisted, waits: !hasExpired) == unlisted.Count)
            state.OnRebased(sequence);
        else
            state.OnStale();
    }

    /// <summary>Lets the copy's extents name the objects of a manifest, wherever those have the same content.</summary>
    /// <returns>Whether the manifest is intact, and the objects that are still in use although it lacks them.</returns>
    public Task<(bool IsIntact, List<SelectedObject> Unlisted)> AdoptAsync(SnapshotRow snapshot)
        => state.InTurnAsync(async () => (await TryAdoptAsync(snapshot),
            await state.Copy.SelectAsync(ObjectChoice.Unlisted, snapshot.Position.Sequence)));

    async Task<bool> TryAdoptAsync(SnapshotRow snapshot)
    {
        var isIntact = true;
        store.ThrowIfCancelled();
        await state.Copy.AdoptAsync(default, isFirst: true, from: 0);
        var manifest = snapshot.Shared is null ? ChunkObjects.None : snapshot.Objects;
        await store.DownloadAsync(manifest.Keys(), static key => key, async (_, chunk) =>
        {
            isIntact &= !chunk.IsEmpty;
            for (int? from = 0; isIntact && from is not null; store.ThrowIfCancelled())
                from = await state.Copy.AdoptAsync(chunk, isFirst: false, from.Value);
        }, state.Skip);
        return isIntact;
    }
}
