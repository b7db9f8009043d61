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

    /// <summary>Adds the nodes that replace this one: none if it became empty, several if it was split.</summary>
    /// <param name="changes">In key order, and one for each key.</param>
    public abstract void Apply(ReadOnlySpan<Row> changes, List<RowNode> result);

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

    protected static (int At, bool IsFound) Seek(ReadOnlySpan<Row> rows, string key)
    {
        var at = rows.BinarySearch(new SoughtKey(key));
        return at < 0 ? (~at, false) : (at, true);
    }

    static bool IsPast(string key, string? end) => end is not null && string.CompareOrdinal(key, end) >= 0;

    readonly struct SoughtKey(string key) : IComparable<Row>
    {
        public int CompareTo(Row? other) => string.CompareOrdinal(key, other?.Key);
    }
}
