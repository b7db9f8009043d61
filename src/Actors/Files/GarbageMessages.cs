using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To /user/os/files: remove what belongs to deleted and overwritten objects at once, without waiting for
/// those who still read it. Answer: <see cref="GarbageCollected"/> or <see cref="FilesFailed"/>.</summary>
/// <param name="IsDryRun">Only count it.</param>
sealed record CollectGarbage(bool IsDryRun) : IFilesRequest<GarbageCollected>;

/// <param name="Atoms">Files, hyperedges and blocks that were removed, or would be.</param>
/// <param name="Blocks">Those of them that are blocks.</param>
/// <param name="Bytes">Of those blocks. They leave the disks when the chain has committed entries without them.</param>
/// <param name="Left">What stays for now: blocks of live objects, of uploads under way, and garbage of other nodes'
/// uploads.</param>
sealed record GarbageCollected(int Atoms, int Blocks, long Bytes, BlockTotals Left);

/// <summary>Asks /user/os/files how much space blocks use on this node. Answer: <see cref="StorageUse"/> or
/// <see cref="FilesFailed"/>.</summary>
sealed record GetStorageUse : IFilesRequest<StorageUse>;

/// <param name="Blocks">Plaintext sizes.</param>
/// <param name="StoredBlocks">Blocks on this node's disk, including those awaiting deletion.</param>
/// <param name="StoredBytes">Their bytes.</param>
/// <param name="FreeBytes">Of that disk.</param>
/// <param name="DiskBytes">Its size.</param>
sealed record StorageUse(
    BlockTotals Blocks, long StoredBlocks, long StoredBytes, long FreeBytes, long DiskBytes);

/// <summary>Asks which Files the open uploads write to. Answer: <see cref="OpenFiles"/>.</summary>
sealed class GetOpenFiles
{
    public static readonly GetOpenFiles Instance = new();
}

sealed record OpenFiles(IReadOnlyList<Bytes32> Files);
