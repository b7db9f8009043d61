using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Up to 64 consecutive chunks of a blob.</summary>
/// <param name="Blob">Index of the blob.</param>
/// <param name="Run">Which of its runs.</param>
public readonly record struct ChunkRun(int Blob, uint Run);

/// <summary>A shard's content as a list of chunks: the blobs in order, each cut into 1,024-byte chunks, the last of a
/// blob shorter. Storage proofs open chunks by their numbers in it.</summary>
public sealed class ChunkLayout
{
    public const int ChunkBytes = 1024;

    /// <summary>Bytes of a whole run.</summary>
    public const int RunBytes = PrunedTree.RunLeaves * ChunkBytes;

    /// <summary>The sparse index stores the first chunk number of every 16th blob.</summary>
    const int Stride = 16;

    readonly long[] _firstLeaf;
    readonly long _leaves;

    /// <param name="blobs">In the order of their vertices' data addresses.</param>
    public ChunkLayout(IReadOnlyList<BlobRef> blobs)
        : this(RowsOf(blobs), [.. Enumerable.Range(0, blobs.Count)])
    {
    }

    internal ChunkLayout(PagedRows<NamedBlob> rows, int[] order)
    {
        (Rows, Order, _firstLeaf) = (rows, order, new long[order.Length / Stride + 1]);
        for (var i = 0; i < order.Length; i++)
        {
            var size = this[i].Size;
            (_leaves, Bytes) = (_leaves + ChunksOf(size), Bytes + size);
            if ((i + 1) % Stride == 0)
                _firstLeaf[(i + 1) / Stride] = _leaves;
        }
    }

    public int BlobCount => Order.Length;

    public ulong Bytes { get; }

    public uint LeafCount => checked((uint)_leaves);

    /// <summary>Shared with the layouts of other cuts.</summary>
    internal PagedRows<NamedBlob> Rows { get; }

    /// <summary>The row of each blob.</summary>
    internal int[] Order { get; }

    public BlobRef this[int blobIndex] => Rows[Order[blobIndex]].Blob;

    public static uint ChunksOf(uint bytes) => (uint)((bytes + (long)ChunkBytes - 1) / ChunkBytes);

    /// <summary>Number of the first chunk of a blob.</summary>
    public uint FirstLeaf(int blobIndex)
    {
        var first = _firstLeaf[blobIndex / Stride];
        for (var i = blobIndex - blobIndex % Stride; i < blobIndex; i++)
            first += ChunksOf(this[i].Size);
        return (uint)first;
    }

    /// <summary>The index of the blob that contains a chunk; the blob count if the chunk is out of range.</summary>
    public int BlobOf(uint leaf)
    {
        if (leaf >= LeafCount)
            return BlobCount;
        var near = Array.BinarySearch(_firstLeaf, leaf);
        near = near >= 0 ? near : ~near - 1;
        var at = near * Stride;
        for (var end = _firstLeaf[near]; (end += ChunksOf(this[at].Size)) <= leaf;)
            at++;
        return at;
    }

    /// <summary>The run with a chunk, and the chunk's place in it.</summary>
    public (ChunkRun Run, int Place) Find(uint leaf)
    {
        var blob = BlobOf(leaf);
        var (run, place) = Math.DivRem(leaf - FirstLeaf(blob), (uint)PrunedTree.RunLeaves);
        return (new ChunkRun(blob, run), (int)place);
    }

    /// <summary>The bytes of a run within its blob.</summary>
    public static ReadOnlyMemory<byte> Run(ReadOnlyMemory<byte> blob, uint run)
    {
        var rest = blob[(int)(run * RunBytes)..];
        return rest[..Math.Min(rest.Length, RunBytes)];
    }

    /// <summary>The leaf hashes of a run.</summary>
    public static Bytes32[] LeafHashes(uint run, ReadOnlySpan<byte> bytes)
        => ListRoot.LeafHashes(run * PrunedTree.RunLeaves, bytes, ChunkBytes);

    /// <summary>The leaf hash of a chunk, which includes its index in the blob.</summary>
    public static Bytes32 LeafHash(uint run, int place, ReadOnlySpan<byte> chunk)
        => ListRoot.LeafHash(run * PrunedTree.RunLeaves + (uint)place, chunk);

    internal ChunkLayout Without(IReadOnlySet<Bytes32> hashes)
        => hashes.Count == 0 ? this : new(Rows, [.. Order.Where(row => !hashes.Contains(Rows[row].Blob.Hash))]);

    static PagedRows<NamedBlob> RowsOf(IEnumerable<BlobRef> blobs)
    {
        var rows = new PagedRows<NamedBlob>();
        foreach (var blob in blobs)
            rows.Add(new NamedBlob(default, 0, blob));
        return rows;
    }
}
