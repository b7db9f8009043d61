using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The Merkle tree over the chunks of a blob.</summary>
/// <param name="Runs">Empty if the blob has at most one run, as most have; the root is then the whole tree.</param>
readonly record struct HashedBlob(Bytes32 Root, ReadOnlyMemory<Bytes32> Runs)
{
    public PrunedTree TreeOf(BlobRef blob) => ChunkLayout.ChunksOf(blob.Size) is var chunks && Runs.IsEmpty
        ? PrunedTree.OfRun(chunks, Root)
        : new PrunedTree(chunks, Runs.ToArray());
}

/// <summary>The trees of the blobs of one <see cref="LayoutPage"/>. Immutable.</summary>
sealed class HashedPage
{
    readonly StoredArray<Bytes32> _roots, _runs;

    public HashedPage(IndexStore store, LayoutPage page, HashedBlob[] trees)
    {
        var runs = new List<Bytes32>();
        foreach (var tree in trees)
            runs.AddRange(tree.Runs.Span);
        Page = page;
        _roots = store.Store<Bytes32>(Array.ConvertAll(trees, static tree => tree.Root));
        _runs = store.Store<Bytes32>(runs.ToArray());
    }

    public LayoutPage Page { get; }

    public Bytes32[] Roots() => _roots.Read();

    public IEnumerable<(NamedBlob Row, HashedBlob Tree)> Read()
    {
        var (rows, roots, runs) = (Page.Read(), Roots(), _runs.Read().AsMemory());
        for (var i = 0; i < rows.Length; i++)
        {
            var count = PrunedTree.RunsOf(ChunkLayout.ChunksOf(rows[i].Blob.Size)) is > 1 and var many ? many : 0;
            yield return (rows[i], new HashedBlob(roots[i], runs[..count]));
            runs = runs[count..];
        }
    }
}
