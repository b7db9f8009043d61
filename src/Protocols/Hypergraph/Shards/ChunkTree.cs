using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The two-level Merkle tree of a shard's content at a cut: a tree over each blob's chunks, and one over the
/// blob list. Its root is the ShardEntry's chunkRoot below chain level 6.</summary>
sealed class ChunkTree : IChunkTree
{
    readonly PrunedTree _list;

    /// <param name="layout">The content.</param>
    /// <param name="pages">One for each page of the layout.</param>
    internal ChunkTree(ChunkLayout layout, HashedPage[] pages)
    {
        (Layout, Pages) = (layout, pages);
        _list = new PrunedTree((uint)layout.BlobCount,
            [.. LeafHashes(0).Chunk(PrunedTree.RunLeaves).Select(static run => ListRoot.OfLeafHashes(run))]);
        Root = layout.LeafCount == 0 ? Bytes32.Zero : ChunkProof.RootOf(_list.LeafCount, _list.Root);
    }

    public ChunkLayout Layout { get; }

    public Bytes32 Root { get; }

    internal HashedPage[] Pages { get; }

    int IChunkTree.BlobCount => Layout.BlobCount;

    /// <summary>The hashes over the chunks of one of its blobs.</summary>
    public PrunedTree TreeOf(int blob)
    {
        var (page, at) = Layout.Locate(blob);
        var (row, tree) = Pages[page].Read().ElementAt(at);
        return tree.TreeOf(row.Blob);
    }

    /// <summary>Whether these are the leaf hashes of a run of a blob's chunks.</summary>
    public bool Holds(ChunkRun run, ReadOnlySpan<Bytes32> leafHashes) => TreeOf(run.Blob).Holds(run.Run, leafHashes);

    /// <param name="chunks">Chunk numbers in ascending order.</param>
    /// <param name="touched">The leaf hashes of every run that has one of them.</param>
    public ChunkProof Prove(IReadOnlyList<uint> chunks, IReadOnlyDictionary<ChunkRun, Bytes32[]> touched)
    {
        var blobs = chunks.GroupBy(Layout.BlobOf).ToArray();
        var openings = blobs.Select(blob =>
        {
            var first = Layout.FirstLeaf(blob.Key);
            var runs = touched.Where(run => run.Key.Blob == blob.Key)
                .ToDictionary(static run => run.Key.Run, static run => run.Value);
            return new BlobOpening(first, TreeOf(blob.Key).Prove([.. blob.Select(chunk => chunk - first)], runs));
        });
        var list = blobs.Select(static blob => (uint)blob.Key / PrunedTree.RunLeaves).Distinct()
            .ToDictionary(static run => run, run => Run((int)run));
        return new ChunkProof(_list.Prove([.. blobs.Select(static blob => (uint)blob.Key)], list), [.. openings]);
    }

    ShardEntry IChunkTree.Describe(ShardEntry entry)
        => entry with { ChunkRoot = Root, LeafCount = Layout.LeafCount, Bytes = Layout.Bytes };

    ChunkLocation IChunkTree.Locate(uint index, Bytes32 seed)
    {
        var blob = Layout.BlobOf(index);
        return new ChunkLocation(Layout[blob], TreeOf(blob), index - Layout.FirstLeaf(blob));
    }

    ChunkProof IChunkTree.Prove(IReadOnlyList<OpenedChunk> chunks) => Prove([.. chunks.Select(static one => one.Index)],
        chunks.Select(one => (Layout.Find(one.Index).Run, one.Leaves)).DistinctBy(one => one.Run).ToDictionary());

    static Bytes32 LeafHash(int blob, uint firstChunk, uint chunks, Bytes32 root)
    {
        Span<byte> leaf = stackalloc byte[ChunkProof.LeafBytes];
        ChunkProof.WriteLeaf(leaf, firstChunk, chunks, root);
        return ListRoot.LeafHash((uint)blob, leaf);
    }

    Bytes32[] Run(int run) => [.. LeafHashes(run * PrunedTree.RunLeaves).Take(PrunedTree.RunLeaves)];

    /// <summary>The leaf hashes of the list of blobs, from one blob to the end.</summary>
    IEnumerable<Bytes32> LeafHashes(int blob)
    {
        var first = Layout.FirstLeaf(blob);
        for (var (page, row) = Layout.Locate(blob); page < Pages.Length; page++, row = 0)
        {
            for (var (rows, roots) = (Pages[page].Page.Read(), Pages[page].Roots()); row < rows.Length; row++)
            {
                var chunks = ChunkLayout.ChunksOf(rows[row].Blob.Size);
                yield return LeafHash(blob++, first, chunks, roots[row]);
                first += chunks;
            }
        }
    }
}
