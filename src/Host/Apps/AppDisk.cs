using QuilActors.Crypto.Linux;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Storage.Blobs;

namespace QuilActors.Host.Apps;

/// <summary>Walks the folders of apps, one at a time.</summary>
/// <param name="root">The node's folder for apps.</param>
sealed class AppDisk(string root) : IAppDisk
{
    readonly StepQueue _walks = new();

    public (long Free, long Total) Space => DiskUsage.OfNearest(root);

    public Task<(long Cache, long Unpacked)> MeasureAsync(DeployedApp app)
        => _walks.RunAsync(() => Blocking.RunAsync(() => (CacheOf(app.Serial), UnpackedOf(app.Manifest.Process!))));

    /// <summary>Absent extents are holes.</summary>
    static long AllocatedIn(string folder) => !OperatingSystem.IsLinux() || !Directory.Exists(folder) ? 0
        : Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Sum(one => Inodes.Allocation(one).Bytes);

    long CacheOf(long serial) => AllocatedIn($"{root}/volumes/{serial}") + FileTree.Size($"{root}/databases/{serial}")
        + (new FileInfo($"{root}/{EncryptedCopies.FolderName}/{serial}") is { Exists: true } file ? file.Length : 0);

    long UnpackedOf(AppProcess process) => !OperatingSystem.IsLinux() ? 0
        : ArchiveCache.SizeIn($"{root}/processes/archives", process.AllArchives().Select(static one => one.Sha256));
}
