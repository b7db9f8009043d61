using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>The result of reading one file of a target that otherwise works. A file that fails for ever must not
/// block all backups and restores, but only its absence or its content shows damage.</summary>
/// <param name="Content">Null after an error, and if there is no such file.</param>
/// <param name="Error">Why the file, which may be intact, could not be read.</param>
readonly record struct TargetRead(byte[]? Content, string? Error)
{
    const int ErrorCharsMax = 1_000;

    /// <exception cref="BackupStoreException">The whole target fails.</exception>
    public static async Task<TargetRead> OfAsync(
        IBackupStore store, string name, int bytesMax = IBackupStore.FileBytesMax)
    {
        try
        {
            return new(await store.GetAsync(name, bytesMax), null);
        }
        catch (BackupStoreException e)
        {
            if (await store.ListAsync(BackupRunId.Claims) is [] && await store.ListAsync(BackupRunId.Manifests) is [])
                throw;
            return Failure(name, e.Message);
        }
    }

    /// <summary>Also tells a download that was cut short from a pack that was.</summary>
    public static async Task<TargetRead> OfAsync(IBackupStore store, PackEntry pack)
    {
        var read = await OfAsync(store, pack.Name);
        return read.Content is { Length: var bytes } && bytes != pack.Bytes
            && (await store.ListAsync(BackupRunId.Packs)).Exists(one => one.Name == pack.Name && one.Bytes != bytes)
            ? Failure(pack.Name, $"the target sent {bytes} bytes, but lists another size") : read;
    }

    static TargetRead Failure(string name, string cause)
        => new(null, $"{name} could not be read: {cause[..Math.Min(cause.Length, ErrorCharsMax)]}");
}
