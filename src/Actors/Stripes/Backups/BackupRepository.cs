using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>One network's files in a target, and the protocol that lets several writers share them without a lock or a
/// clock. docs/internals/backups.md shows why no run deletes what another one needs.</summary>
sealed class BackupRepository(IBackupStore store, KeyRing keys, string network)
{
    public IBackupStore Store => store;

    public BackupCipher Cipher { get; } = new(keys, keys.Epoch);

    static StorageUnavailableException Overtaken
        => new("another member, or a copy of this network, began a backup in the same target");

    /// <summary>The runs that have a file in a folder, by network and number.</summary>
    public static async Task<List<BackupRunId>> RunsInAsync(IBackupStore store, string folder)
        => [.. (await store.ListAsync(folder)).Select(static file => BackupRunId.Of(file.Name)).OfType<BackupRunId>()
            .OrderBy(static run => run.Network, StringComparer.Ordinal).ThenBy(static run => run.Number)];

    public Task<List<BackupRunId>> ClaimsAsync() => RunsInAsync(store, $"{BackupRunId.Claims}{network}/");

    public Task<List<BackupRunId>> ManifestsAsync() => RunsInAsync(store, $"{BackupRunId.Manifests}{network}/");

    public async Task<Dictionary<string, TargetFile>> PacksAsync()
        => (await store.ListAsync($"{BackupRunId.Packs}{network}/")).ToDictionary(static file => file.Name);

    /// <returns>Neither if it is missing or damaged, or has another key.</returns>
    public async Task<(PackManifest? Manifest, string? ReadError)> ReadAsync(BackupRunId run)
    {
        var read = await TargetRead.OfAsync(store, run.Manifest);
        return (BackupCipher.DecryptManifest(keys, run, read.Content), read.Error);
    }

    /// <summary>Reads all of a backup.</summary>
    /// <returns>Null if it is intact.</returns>
    public async Task<string?> FindFaultAsync(BackupRunId run)
    {
        var (manifest, error) = await ReadAsync(run);
        if (manifest is null)
            return error ?? $"{run.Manifest} is missing or damaged";
        try
        {
            await new OpenedBackup(store, keys, run, manifest).VerifyAsync();
            return null;
        }
        catch (RecoveryException e)
        {
            return e.Message;
        }
    }

    public async Task<List<ListedBackup>> DescribeAsync(IEnumerable<BackupRunId> runs)
    {
        var listed = new List<ListedBackup>();
        foreach (var run in runs)
        {
            var (manifest, error) = await ReadAsync(run);
            listed.Add(ListedBackup.Of(run, manifest, error));
        }
        return listed;
    }

    /// <summary>Writes a file, and reads it back.</summary>
    public async Task PutAsync(string name, byte[] content)
    {
        await store.PutAsync(name, content);
        if (await store.GetAsync(name) is not { } stored || !stored.AsSpan().SequenceEqual(content))
            throw new BackupStoreException($"the target does not return {name} as it was written");
    }

    /// <summary>Takes the next number. No run with a lower one can commit from then on.</summary>
    public async Task<BackupRunId> ClaimAsync(string nonce, byte[] claim)
    {
        var earlier = (await ClaimsAsync()).Concat(await ManifestsAsync());
        var run = new BackupRunId(network, earlier.Select(static one => one.Number).DefaultIfEmpty().Max() + 1, nonce);
        await store.PutAsync(run.Claim, claim);
        var claims = await ClaimsAsync();
        return claims.Where(one => one.Number >= run.Number).SequenceEqual([run]) ? run : throw Overtaken;
    }

    /// <summary>Once this returns, every later run sees the manifest.</summary>
    public async Task CommitAsync(BackupRunId run, byte[] manifest)
    {
        if (await IsOvertakenAsync(run))
            throw Overtaken;
        await PutAsync(run.Manifest, manifest);
        if (!await IsOvertakenAsync(run))
            return;
        await store.DeleteAsync(run.Manifest);
        throw Overtaken;
    }

    async Task<bool> IsOvertakenAsync(BackupRunId run) => (await ClaimsAsync()).Exists(one => one.Number > run.Number);
}
