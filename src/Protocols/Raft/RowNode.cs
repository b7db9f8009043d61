using QuilActors.Protocols.Os.Table;

namespace QuilActors.Protocols.Raft;

/// <summary>A node of the copy-on-write B+ tree behind <see cref="Rows"/>. Its rows never change, and any thread may
/// read them. Only the root can be empty.</summary>
abstract class RowNode
{
    public string FirstKey { get; protected init; } = "";

    public int Count { get; protected init; }

    public long Bytes { get; protected init; }

    /// <summary>An upper bound on the size of the leaves that <see cref="TryPageOut"/> would write.</summary>
    public long DirtyBytes { get; protected set; }

    /// <returns>The nodes that replace this one: none if it became empty, several if it was split.</returns>
    public abstract RowNode[] With(Row change);

    /// <summary>Null unless this node and the next one of its height fill at most half a node.</summary>
    public abstract RowNode? TryMerge(RowNode next);

    public abstract byte[]? Find(string key);

    public abstract int CountBefore(string key);

    public abstract long BytesBefore(string key);

    /// <summary>The leaf with the row at an offset, and the offset within that leaf.</summary>
    public abstract (RowLeaf Leaf, int Offset) LeafAt(int offset);

    /// <summary>Moves the dirty leaves to disk. False if the disk did not take all of them.</summary>
    public abstract bool TryPageOut();

    /// <param name="end">The scan stops before this key; null to read all rows.</param>
    public IEnumerable<Row> Scan(int offset, string? end = null)
    {
        while (offset < Count)
        {
            var (leaf, at) = LeafAt(offset);
            if (IsPast(leaf.FirstKey, end))
                yield break;
            for (var rows = leaf.Load(); at < rows.Length; at++, offset++)
            {
                if (IsPast(rows[at].Key, end))
                    yield break;
                yield return rows[at];
            }
        }
    }

    static bool IsPast(string key, string? end) => end is not null && string.CompareOrdinal(key, end) >= 0;
}
