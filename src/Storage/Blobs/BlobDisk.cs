using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Files;
using QuilActors.Crypto.Memory;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Indexes;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>The system calls of a blob store that tests intercept.</summary>
sealed record BlobDisk
{
    public BlobPack.ReadAt ReadPack { get; init; } = RandomAccess.Read;

    /// <summary>Syncs a file, given with its path.</summary>
    public Action<SafeFileHandle, string> Sync { get; init; } = static (file, _) => DiskSyncs.Sync(file);

    /// <summary>Makes the name of a new file or folder durable.</summary>
    public Action<string> SyncName { get; init; } = NativeFiles.SyncName;

    /// <summary>Evicts a synced range, given by offset and length, from the page cache.</summary>
    public Action<SafeFileHandle, long, long> Forget { get; init; } = PageCache.Forget;

    /// <summary>Frees the disk space of a range, which then reads as zeros. False if that is not possible.</summary>
    public Func<SafeFileHandle, long, long, bool> TryPunchHole { get; init; } = SparseFiles.TryPunchHole;

    /// <summary>Opens the indexes in a folder. They hold only hashes that the packs and segments show too.</summary>
    public Func<string, IndexStore> OpenIndexes { get; init; } = static folder => new(null, new IndexFolder(folder));
}
