using QuilActors.Actors.Stripes;
using QuilActors.Host.BackupTargets;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Accounts;

/// <summary>Runs a <see cref="RepositoryReader"/> on a real folder or bucket. Its methods throw a
/// <see cref="RecoveryException"/> if the target, the words or the backup cannot be used.</summary>
/// <param name="readPhrase">Called only once the target has shown backups.</param>
sealed class TargetReader(BackupTarget target, Func<Task<byte[]>> readPhrase, CancellationToken cancel)
{
    /// <inheritdoc cref="BucketStore.OnWait"/>
    public Action<string>? OnWait { get; init; }

    public static bool IsTarget(string folder) => File.Exists(Path.Combine(folder, IBackupStore.Marker))
        || Directory.Exists(Path.Combine(folder, BackupRunId.Packs));

    public Task<List<StoredBackupView>> ListAsync() => UseAsync(static async reader =>
    {
        var all = await reader.ListAsync();
        BackupSelection.RequireReadable(all);
        return all.ConvertAll(static one => one.View);
    });

    /// <param name="id">Null for the newest backup.</param>
    /// <param name="home">Null to only verify it.</param>
    public Task<StoredBackupView> RestoreAsync(
        string? id, string? home, BlockSkipping skips, Action<long, long> progress) => UseAsync(async reader =>
    {
        var backup = await reader.OpenAsync(id);
        (backup.Skips, backup.Progress) = (skips, progress);
        await (home is null ? backup.VerifyAsync() : RestoreRunner.RunAsync(backup, home));
        return backup.View;
    });

    async Task<T> UseAsync<T>(Func<RepositoryReader, Task<T>> use)
    {
        using var store = BackupStores.Open(target, OnWait, cancel);
        try
        {
            return await store.ListAsync(BackupRunId.Manifests) is [] ? throw BackupSelection.NoBackups
                : await use(new(store, await readPhrase()));
        }
        catch (BackupStoreException e)
        {
            throw new RecoveryException(RecoveryFault.Unavailable, e.Message, "then run the command again");
        }
    }
}
