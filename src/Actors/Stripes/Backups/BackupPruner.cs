using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>Applies the retention to a target once. What it cannot read or delete is left to the next time.</summary>
sealed class BackupPruner(BackupRepository repository, BackupPlan plan)
{
    /// <summary>Why the target keeps more than the retention asks for; null if it does not.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether it has deleted a backup or a pack.</summary>
    public bool HasFreed { get; private set; }

    /// <returns>The target's reason if it refuses.</returns>
    public static async Task<string?> TryDeleteAsync(IBackupStore store, string name)
    {
        try
        {
            await store.DeleteAsync(name);
            return null;
        }
        catch (BackupStoreException e) when (e.Fault == TargetFault.Refused)
        {
            return e.Message;
        }
    }

    /// <summary>Deletes the expired backups before a committed one, and then the packs that no backup uses.</summary>
    public async Task PruneAsync(BackupRunId committed)
    {
        var runs = await repository.ManifestsAsync();
        if (runs.LastOrDefault() == committed)
            await DeleteAsync(committed, runs, BackupSelection.Expired(await DescribeOwnAsync(runs), plan.Schedule));
    }

    /// <summary>Prunes without a new backup, and writes nothing. It first reads all of the last backup, and of the last
    /// one that lacks nothing.</summary>
    public async Task MakeRoomAsync()
    {
        var (claims, runs) = (await repository.ClaimsAsync(), await repository.ManifestsAsync());
        // A run that has not committed may withdraw its manifest. Only one that has deletes the lower claims.
        var committed = runs is [.., var newest] && claims.FirstOrDefault() == newest ? newest
            : runs.Find(run => $"{run}" == plan.State.Last?.Id);
        if (committed is null)
            return;
        var own = await DescribeOwnAsync(runs.Where(run => run.Number <= committed.Number));
        var expired = BackupSelection.Expired(own, plan.Schedule);
        if (expired.Count > 0)
        {
            var complete = own.Where(static one => one is { Header: not null, View.Losses: 0 }).TakeLast(1);
            foreach (var run in complete.Select(static one => one.Run).Union([own[^1].Run]))
            {
                if (await repository.FindFaultAsync(run) is not { } fault)
                    continue;
                Problem = fault;
                return;
            }
        }
        await DeleteAsync(committed, runs, expired);
    }

    static ulong? NumberOf(string pack) => BackupRunId.Of(pack)?.Number;

    async Task<List<ListedBackup>> DescribeOwnAsync(IEnumerable<BackupRunId> runs)
    {
        var nonces = (plan.State.Owned ?? []).ToHashSet();
        var own = await repository.DescribeAsync(runs.Where(run => nonces.Contains(run.Nonce)));
        if (own.Find(static one => one.View.ReadError is not null) is { } unread)
            Problem = $"{unread.View.ReadError}; that backup stays until it can be read, or you remove this file";
        return own;
    }

    async Task DeleteAsync(BackupRunId committed, List<BackupRunId> runs, List<BackupRunId> expired)
    {
        foreach (var run in expired)
        {
            if (await TryFreeAsync(run.Manifest))
                runs.Remove(run);
        }
        var unused = (await repository.PacksAsync()).Keys.Where(name => NumberOf(name) < committed.Number).ToHashSet();
        foreach (var run in runs.TakeWhile(_ => unused.Count > 0))
        {
            if ((await repository.ReadAsync(run)).Manifest is { } manifest)
                unused.ExceptWith(manifest.Packs.Select(static pack => pack.Name));
            else
                unused.RemoveWhere(name => NumberOf(name) <= run.Number);
        }
        foreach (var name in unused)
            await TryFreeAsync(name);
        // Claims are tiny, and any lock keeps the latest ones, so a refusal is no problem.
        foreach (var run in (await repository.ClaimsAsync()).Where(run => run.Number < committed.Number))
        {
            if (await TryDeleteAsync(repository.Store, run.Claim) is not null)
                break;
        }
    }

    async Task<bool> TryFreeAsync(string name)
    {
        var refusal = await TryDeleteAsync(repository.Store, name);
        if (refusal is null)
            HasFreed = true;
        else
            Problem ??= $"{refusal}; each backup tries the deletion again";
        return refusal is null;
    }
}
