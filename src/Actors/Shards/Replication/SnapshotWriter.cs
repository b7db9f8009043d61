using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>One compaction of a shard's journal: encodes an immutable cut page by page, while the shard goes on. Its
/// steps may run on any thread, one at a time.</summary>
/// <param name="disk">The free and total bytes of the node's disk; zeros if they are unknown.</param>
sealed class SnapshotWriter(SnapshotPages pages, int pageBytes, Func<(long Free, long Total)> disk)
{
    /// <summary>A generous estimate of a compressed atom.</summary>
    const long AtomBytes = 512;

    readonly List<(long Event, Bytes32 Hash)> _journalled = [];

    /// <summary>The last event that the snapshot replaces.</summary>
    public required long Covered { get; init; }

    /// <summary>The number of ops in the events that it replaces.</summary>
    public required long StaleOps { get; init; }

    public required int Atoms { get; init; }

    public bool IsPaged => _journalled.Count > 0;

    /// <summary>The event of the newest page; 0 without pages.</summary>
    public long LastPage => IsPaged ? _journalled[^1].Event : 0;

    /// <returns>A <see cref="SnapshotPage"/> to journal, or at last the snapshot's row. An only page is that row.
    /// </returns>
    /// <exception cref="IOException">The disk lacks room. A refused event would stop the shard.</exception>
    public object Next()
    {
        if (IsPaged && !pages.HasMore)
            return new PagedSnapshot(_journalled);
        var page = pages.Next(pageBytes);
        if (!IsPaged && !pages.HasMore)
            return page;
        var needed = IsPaged ? pageBytes : Atoms * AtomBytes;
        if (disk() is { Total: > 0 } room && needed - DiskPolicy.SpareBytes(DiskUse.Metadata, room) is > 0 and var lack)
            throw new IOException($"the disk is too full for a snapshot; free at least {(lack >> 20) + 1} MiB");
        return SnapshotPage.Of(page);
    }

    public void OnJournalled(long number, Bytes32 hash) => _journalled.Add((number, hash));
}
