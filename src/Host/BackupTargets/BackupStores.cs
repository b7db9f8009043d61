using QuilActors.Protocols.Services.Backups;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.BackupTargets;

static class BackupStores
{
    /// <param name="cancel">Ends all requests of the store.</param>
    public static IBackupStore Open(BackupTarget target, CancellationToken cancel) => Open(target, null, cancel);

    /// <param name="onWait">Gets a line when a provider keeps a request waiting.</param>
    public static IBackupStore Open(BackupTarget target, Action<string>? onWait, CancellationToken cancel)
        => target.IsBucket ? new BucketStore(target, cancel) { OnWait = onWait }
            : new FolderStore(target.Location, cancel);
}
