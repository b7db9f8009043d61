namespace QuilActors.Protocols.Admin;

/// <summary>A node's storage usage in bytes: <c>GET /api/v1/storage</c>.</summary>
sealed record StorageView
{
    public required string Node { get; init; }

    /// <summary>Blocks of objects that can be read.</summary>
    public long LiveBytes { get; init; }

    public long LiveBlocks { get; init; }

    /// <summary>Blocks that holders keep instead of the members; null without holders.</summary>
    public long? StripedBytes { get; init; }

    /// <summary>Blocks of unfinished or abandoned uploads and of deleted objects.</summary>
    public long OtherBytes { get; init; }

    public long OtherBlocks { get; init; }

    /// <summary>Blocks on the node's disk, including those awaiting deletion.</summary>
    public long StoredBytes { get; init; }

    public long StoredBlocks { get; init; }

    /// <summary>Files of the journal; 0 where it is in a database.</summary>
    public long JournalBytes { get; init; }

    /// <summary>Free space on the disk that holds the blocks.</summary>
    public long FreeBytes { get; init; }

    /// <summary>The size of that disk.</summary>
    public long DiskBytes { get; init; }
}

/// <summary>What was found or removed: <c>POST /api/v1/storage/gc</c>.</summary>
/// <param name="IsDryRun">Nothing was removed.</param>
/// <param name="Blocks">Blocks that nothing refers to.</param>
/// <param name="Bytes">Their size. The space is freed once the chain has committed the shards without them.</param>
/// <param name="OtherBytes">The size of unfinished uploads and of garbage that other nodes must collect.</param>
sealed record GarbageView(bool IsDryRun, int Blocks, long Bytes, long OtherBytes);
