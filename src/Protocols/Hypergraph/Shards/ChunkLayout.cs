using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Up to 64 consecutive chunks of a blob.</summary>
/// <param name="Blob">Index of the blob.</param>
/// <param name="Run">Which of its runs.</param>
readonly record struct ChunkRun(int Blob, uint Run);

/// <summary>A shard's content as a list of chunks: the blobs in order, each cut into 1,024-byte chunks, the last of a
/// blob shorter. Storage proofs open chunks by their numbers in it.</summary>
sealed class ChunkLayout
{
    public const int ChunkBytes = 1024;

    /// <summary>Bytes of a whole run.</summary>
    public const int RunBytes = PrunedTree.RunLeaves * ChunkBytes;

    readonly IndexStore _store;

    // The first blob and the first chunk of each page, and then the totals.
    readonly int[] _firstBlob;
    readonly long[] _firstLeaf;
    volatile LoadedPage? _loaded;

    /// <param name="blobs">In the order of their vertices' data addresses.</param>
    public ChunkLayout(IReadOnlyList<BlobRef> blobs)
        : this(IndexStore.InMemory,
            LayoutPage.Write(IndexStore.InMemory, blobs.Select(static blob => new NamedBlob(default, 0, blob))))
    {
    }

    internal ChunkLayout(IndexStore store, LayoutPage[] pages)
    {
        (_store, Pages, _firstBlob, _firstLeaf) = (store, pages, new int[pages.Length + 1], new long[pages.Length + 1]);
        foreach (var (i, page) in pages.Index())
        {
            (_firstBlob[i + 1], _firstLeaf[i + 1]) = (_firstBlob[i] + page.Count, _firstLeaf[i] + page.Leaves);
            Bytes += page.Bytes;
        }
    }

    public int BlobCount => _firstBlob[^1];

    public ulong Bytes { get; }

    public uint LeafCount => checked((uint)_firstLeaf[^1]);

    /// <summary>Shared with the layouts of other cuts. None is empty.</summary>
    internal LayoutPage[] Pages { get; }

    public BlobRef this[int blobIndex]
    {
        get
        {
            var (page, row) = Locate(blobIndex);
            return RowsOf(page)[row].Blob;
        }
    }

    public static uint ChunksOf(uint bytes) => (uint)((bytes + (long)ChunkBytes - 1) / ChunkBytes);

    /// <summary>Number of the first chunk of a blob.</summary>
    public uint FirstLeaf(int blobIndex)
    {
        var (page, row) = Locate(blobIndex);
        var first = _firstLeaf[page];
        foreach (ref readonly var before in row == 0 ? [] : RowsOf(page).AsSpan(0, row))
            first += ChunksOf(before.Blob.Size);
        return (uint)first;
    }

    /// <summary>The index of the blob that contains a chunk; the blob count if the chunk is out of range.</summary>
    public int BlobOf(uint leaf)
    {
        if (leaf >= LeafCount)
            return BlobCount;
        var near = Array.BinarySearch(_firstLeaf, leaf);
        var page = near >= 0 ? near : ~near - 1;
        // A page of empty blobs has no chunks.
        while (_firstLeaf[page + 1] <= leaf)
            page++;
        var (rows, at) = (RowsOf(page), 0);
        for (var end = _firstLeaf[page]; (end += ChunksOf(rows[at].Blob.Size)) <= leaf;)
            at++;
        return _firstBlob[page] + at;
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
    {
        return hashes.Count == 0 ? this : new(_store, [.. Pages.SelectMany(Filter)]);

        LayoutPage[] Filter(LayoutPage page)
            => Array.FindAll(page.Read(), row => !hashes.Contains(row.Blob.Hash)) is var kept
                && kept.Length == page.Count ? [page] : LayoutPage.Write(_store, kept);
    }

    /// <summary>The longest prefix of the blobs that an entry can commit to. Its count of chunks has 32 bits, which
    /// suffice for 4 TiB. The result does not depend on the page boundaries, which differ between replicas.</summary>
    internal ChunkLayout Provable()
    {
        if (_firstLeaf[^1] <= uint.MaxValue)
            return this;
        var whole = Array.FindLastIndex(_firstLeaf, static first => first <= uint.MaxValue);
        var chunks = _firstLeaf[whole];
        var rest = Pages[whole].Read().TakeWhile(row => (chunks += ChunksOf(row.Blob.Size)) <= uint.MaxValue);
        return new(_store, [.. Pages[..whole], .. LayoutPage.Write(_store, rest)]);
    }

    internal (int Page, int Row) Locate(int blobIndex)
    {
        var near = Array.BinarySearch(_firstBlob, blobIndex);
        return near >= 0 ? (near, 0) : (~near - 1, blobIndex - _firstBlob[~near - 1]);
    }

    NamedBlob[] RowsOf(int page)
        => (_loaded is { } last && last.Number == page ? last : _loaded = new(page, Pages[page].Read())).Rows;

    sealed record LoadedPage(int Number, NamedBlob[] Rows);
}
