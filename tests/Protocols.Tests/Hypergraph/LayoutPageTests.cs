using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

/// <summary>Layouts and trees of many pages, compared with a flat list.</summary>
public sealed class LayoutPageTests
{
    static readonly uint[] Sizes = [0, 1, 1024, 3000, 70_000];

    readonly MemoryPageFile _file = new();
    readonly SortedDictionary<Bytes32, BlobRef> _expected = [];
    readonly ShardContent _content;
    readonly BlobTrees _trees;

    public LayoutPageTests()
    {
        _content = new ShardContent(new ShardCut(VersionVector.Empty, AtomMap.Empty(), new OsSchema()), _file.Store);
        _trees = new BlobTrees(_file.Store);
    }

    [Fact]
    public void Every_cut_keeps_the_blobs_and_the_root_of_a_flat_list()
    {
        var (random, cuts) = (new Random(1), new List<(ChunkTree Tree, BlobRef[] Blobs)>());
        foreach (var (added, removed) in new[] { (9000, 0), (5, 5), (300, 20_000), (1, 0), (0, 30_000), (2000, 50) })
        {
            _file.IsFull = cuts.Count == 2;
            cuts.Add((Move(Some(added), Some(removed)), [.. _expected.Values]));
        }
        foreach (var (tree, blobs) in cuts)
        {
            Assert.Equal(blobs, Samples.BlobsOf(tree.Layout));
            Assert.Equal(FlatRoot(blobs), tree.Root);
            foreach (var (at, blob) in blobs.Index().Where(static one => one.Index % 16 == 0 && one.Item.Size > 0))
            {
                Assert.Equal(at, tree.Layout.BlobOf(tree.Layout.FirstLeaf(at)));
                Assert.Equal(TreeOf(blob).Runs.ToArray(), tree.TreeOf(at).Runs.ToArray());
            }
        }

        int[] Some(int count) => [.. Enumerable.Range(0, count).Select(_ => random.Next(10_000))];
    }

    [Fact]
    public void One_new_blob_replaces_one_page()
    {
        var before = Move([.. Enumerable.Range(0, 2000)], []);
        Assert.Single(before.Pages.Except(Move([2001], []).Pages));
    }

    [Fact]
    public void The_parts_of_a_note_together_have_every_tree()
    {
        var (tree, again) = (Move([.. Enumerable.Range(0, 9000)], []), new BlobTrees(_file.Store));
        Assert.Equal(2, _trees.ToParts().Count());
        foreach (var (blob, noted) in _trees.ToParts().SelectMany(static part => BlobTrees.Read(part)))
            again.Add(blob, noted);
        Assert.Equal(tree.Root, again.Build(tree.Layout).Root);
    }

    [Fact]
    public void A_note_of_an_earlier_cut_is_joined_with_the_layout_without_an_index()
    {
        Move([.. Enumerable.Range(0, 9000)], []);
        var (parts, scratch) = (_trees.ToParts().ToList(), new IndexDatabase());
        var (tree, again) = (Move([], [1, 2, 3]), new BlobTrees(_file.Store, scratch));
        var end = parts.Aggregate(0, (next, part) => again.Recall(tree.Layout, next, BlobTrees.Read(part)));
        Assert.Equal((8997, 3L), (end, scratch.Table("trees").Count));
        Assert.Equal(tree.Root, again.Build(tree.Layout).Root);
    }

    ChunkTree Move(int[] added, int[] removed)
    {
        foreach (var number in added)
            _expected[Address(number)] = new BlobRef(Address(-number), Sizes[number % Sizes.Length]);
        foreach (var number in removed)
            _expected.Remove(Address(number));
        _content.MoveTo(VersionVector.Empty, added.Concat(removed).Select(Address).Select(vertex
            => (new AtomId(default, vertex, 0), _expected.TryGetValue(vertex, out var blob) ? blob : (BlobRef?)null)));
        foreach (var blob in _trees.Lacking(_content.Layout))
            _trees.Add(blob, TreeOf(blob));
        return _trees.Build(_content.Layout);
    }

    static Bytes32 FlatRoot(BlobRef[] blobs)
    {
        var (leaves, leaf, first) = (new Bytes32[blobs.Length], new byte[ChunkProof.LeafBytes], 0u);
        foreach (var (at, blob) in blobs.Index())
        {
            var chunks = ChunkLayout.ChunksOf(blob.Size);
            ChunkProof.WriteLeaf(leaf, first, chunks, chunks == 0 ? default : TreeOf(blob).Root);
            (leaves[at], first) = (ListRoot.LeafHash((uint)at, leaf), first + chunks);
        }
        return ChunkProof.RootOf((uint)blobs.Length, ListRoot.OfLeafHashes(leaves));
    }

    static PrunedTree TreeOf(BlobRef blob)
        => new(ChunkLayout.ChunksOf(blob.Size), blob.Size > ChunkLayout.RunBytes ? [default, blob.Hash] : [blob.Hash]);

    static Bytes32 Address(int number) => Hashes.Sha256(BitConverter.GetBytes(number));
}
