using QuilActors.Protocols.Services.Backups;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.BackupTargets;

static class BackupStores
{
    /// <param name="cancel">Ends all requests of the store.</param>
    public static IBackupStore Open(BackupTarget target, CancellationToken cancel)
        => target.IsBucket ? new BucketStore(target, cancel) : new FolderStore(target.Location, cancel);
}
