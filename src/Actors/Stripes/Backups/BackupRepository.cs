using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services.Backups;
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

    /// <summary>Some servers answer with an error for a damaged file. If the target still answers otherwise, the file
    /// counts as missing.</summary>
    public static async Task<byte[]?> TryGetAsync(
        IBackupStore store, string name, int bytesMax = IBackupStore.FileBytesMax)
    {
        for (var attempt = 0; attempt < 2; attempt++)
        {
            try
            {
                return await store.GetAsync(name, bytesMax);
            }
            catch (BackupStoreException)
            {
                await store.GetAsync(IBackupStore.Marker);
            }
        }
        return null;
    }

    public Task<List<BackupRunId>> ManifestsAsync() => RunsInAsync(store, $"{BackupRunId.Manifests}{network}/");

    public async Task<Dictionary<string, TargetFile>> PacksAsync()
        => (await store.ListAsync($"{BackupRunId.Packs}{network}/")).ToDictionary(static file => file.Name);

    /// <returns>Null if it is missing or damaged, or has another key.</returns>
    public async Task<PackManifest?> ReadAsync(BackupRunId run)
        => BackupCipher.DecryptManifest(keys, run, await TryGetAsync(store, run.Manifest));

    public async Task<List<ListedBackup>> DescribeAsync(IEnumerable<BackupRunId> runs)
    {
        var listed = new List<ListedBackup>();
        foreach (var run in runs)
            listed.Add(ListedBackup.Of(run, await ReadAsync(run)));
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

    /// <summary>Deletes the expired backups before a committed one, and then the packs that no backup uses.</summary>
    public async Task PruneAsync(BackupRunId committed, BackupPlan plan)
    {
        var runs = await ManifestsAsync();
        if (runs.LastOrDefault() != committed)
            return;
        var own = await DescribeAsync(runs.IntersectBy(plan.State.Owned ?? [], static run => run.Nonce));
        var expired = BackupSelection.Expired(own, plan.Schedule);
        foreach (var run in expired)
            await store.DeleteAsync(run.Manifest);
        var unused = (await PacksAsync()).Keys.Where(name => NumberOf(name) < committed.Number).ToHashSet();
        foreach (var run in runs.Except(expired).TakeWhile(_ => unused.Count > 0))
        {
            if (await ReadAsync(run) is { } manifest)
                unused.ExceptWith(manifest.Packs.Select(static pack => pack.Name));
            else
                unused.RemoveWhere(name => NumberOf(name) <= run.Number);
        }
        var claims = (await ClaimsAsync()).Where(run => run.Number < committed.Number);
        foreach (var name in unused.Concat(claims.Select(static run => run.Claim)))
            await store.DeleteAsync(name);
    }

    static ulong? NumberOf(string pack) => BackupRunId.Of(pack)?.Number;

    Task<List<BackupRunId>> ClaimsAsync() => RunsInAsync(store, $"{BackupRunId.Claims}{network}/");

    async Task<bool> IsOvertakenAsync(BackupRunId run) => (await ClaimsAsync()).Exists(one => one.Number > run.Number);
}
