using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Shortens a history at once. It stores nothing, so it works on a full disk.</summary>
static class HistoryPruner
{
    static readonly TimeSpan Poll = TimeSpan.FromSeconds(1), ReadersWaitMax = TimeSpan.FromMinutes(10);

    /// <summary>A backup fixes all journals in its first moments. It must not get the rows from before a prune in one
    /// of them, and the deletions in another.</summary>
    static readonly TimeSpan BackupWaitMax = TimeSpan.FromSeconds(15);

    /// <summary>Deletes what no restore from a position on needs, unless the newest state is damaged. It waits
    /// for the tools that read that part, and until a volume's primary no longer depends on it.</summary>
    /// <param name="sequence">Null for the newest position.</param>
    /// <returns>The size of the deleted objects.</returns>
    public static async Task<long> PruneAsync(
        DatabaseStore store, string app, long? sequence, Func<bool>? isBackingUp = null)
    {
        var plan = await DatabaseRestore.VerifyAsync(store, app, SharedCheck.Existence);
        // An earlier position may still have the lost files.
        if (plan.Snapshot.Shared?.LostFiles is not null)
            return 0;
        if (sequence < plan.Database.Head.Sequence)
            plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new(sequence)));
        var (bytes, waited, held) = (0L, TimeSpan.Zero, TimeSpan.Zero);
        while (await store.CallToolAsync<DatabaseGarbage>(DatabaseToolCalls.Prune(plan)) is { Next: not null } garbage)
        {
            if (garbage.IsInUse && (held += Poll) > ReadersWaitMax)
            {
                throw new Refusal(AppCalls.Conflict, $"{bytes >> 20} MiB were deleted, and the rest is in use by an "
                    + "export, a restore, or deleted files that the app still has open; try again later, or after "
                    + $"`quil app restart {app}`");
            }
            if (garbage.IsInUse)
                await store.DelayAsync(Poll);
            for (; garbage.Deletions.Count > 0 && waited < BackupWaitMax && isBackingUp?.Invoke() == true;
                waited += Poll)
                await store.DelayAsync(Poll);
            bytes += await HistoryEraser.RunAsync(store, garbage.Deletions);
        }
        return bytes;
    }
}
