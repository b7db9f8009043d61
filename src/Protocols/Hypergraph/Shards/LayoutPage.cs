using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A blob and the vertex that names it; all vertices of a shard are of one application.</summary>
readonly record struct NamedBlob(Bytes32 Data, ushort Segment, BlobRef Blob)
{
    public static Comparer<NamedBlob> ByVertex { get; }
        = Comparer<NamedBlob>.Create(static (one, other) => one.Vertex.CompareTo(other.Vertex));

    public (Bytes32, ushort) Vertex => (Data, Segment);
}

/// <summary>Consecutive blobs of a <see cref="ChunkLayout"/>. It is immutable, so the layouts of different cuts share
/// the pages that did not change. Only its totals are in memory.</summary>
sealed class LayoutPage
{
    /// <summary>Their roots fill two slots of the page file.</summary>
    public const int RowsMax = 256;

    readonly StoredArray<NamedBlob> _rows;

    public LayoutPage(IndexStore store, ReadOnlySpan<NamedBlob> rows)
    {
        (_rows, LastVertex) = (store.Store(rows), rows[^1].Vertex);
        foreach (ref readonly var row in rows)
            (Leaves, Bytes) = (Leaves + ChunkLayout.ChunksOf(row.Blob.Size), Bytes + row.Blob.Size);
    }

    public (Bytes32, ushort) LastVertex { get; }

    public int Count => _rows.Length;

    public long Leaves { get; }

    public ulong Bytes { get; }

    public static LayoutPage[] Write(IndexStore store, IEnumerable<NamedBlob> rows)
        => [.. rows.Chunk(RowsMax).Select(some => new LayoutPage(store, some))];

    public NamedBlob[] Read() => _rows.Read();
}
