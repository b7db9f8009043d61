using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The root over the chunks of a blob; zero while it is not known, and for an empty one.</summary>
/// <param name="Large">Null if the blob is a single run, as most are; the root is then the whole tree.</param>
readonly record struct HashedBlob(Bytes32 Root, PrunedTree? Large);

/// <summary>The two-level Merkle tree of a shard's content at a cut: a tree over each blob's chunks, and one over the
/// blob list. Its root is the ShardEntry's chunkRoot.</summary>
public sealed class ChunkTree
{
    readonly PagedRows<HashedBlob> _blobs;
    readonly PrunedTree _list;

    /// <param name="layout">The content.</param>
    /// <param name="blobs">The hashes over the chunks of its blobs, by its rows.</param>
    internal ChunkTree(ChunkLayout layout, PagedRows<HashedBlob> blobs)
    {
        (Layout, _blobs) = (layout, blobs);
        var count = (uint)layout.BlobCount;
        _list = new PrunedTree(count, [.. Enumerable.Range(0, PrunedTree.RunsOf(count))
            .Select(run => ListRoot.OfLeafHashes(Run(run)))]);
        Root = layout.LeafCount == 0 ? Bytes32.Zero : ChunkProof.RootOf(_list.LeafCount, _list.Root);
    }

    public ChunkLayout Layout { get; }

    public Bytes32 Root { get; }

    /// <summary>The hashes over the chunks of one of its blobs.</summary>
    public PrunedTree TreeOf(int blob)
        => _blobs[Layout.Order[blob]] is var hashed && hashed.Large is { } tree ? tree
            : PrunedTree.OfRun(LeavesOf(blob), hashed.Root);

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

    /// <summary>Leaf hashes of the list of blobs.</summary>
    Bytes32[] Run(int run)
    {
        var from = run * PrunedTree.RunLeaves;
        var (hashes, first) = (new Bytes32[Math.Min(PrunedTree.RunLeaves, Layout.BlobCount - from)],
            Layout.FirstLeaf(from));
        Span<byte> leaf = stackalloc byte[ChunkProof.LeafBytes];
        for (var blob = from; blob < from + hashes.Length; first += LeavesOf(blob++))
        {
            ChunkProof.WriteLeaf(leaf, first, LeavesOf(blob), _blobs[Layout.Order[blob]].Root);
            hashes[blob - from] = ListRoot.LeafHash((uint)blob, leaf);
        }
        return hashes;
    }

    uint LeavesOf(int blob) => ChunkLayout.ChunksOf(Layout[blob].Size);
}
