using FsCheck;
using FsCheck.Fluent;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class ChunkTreeTests
{
    static readonly Gen<int[]> Sizes = Gen.Choose(0, 80 * 1024).ArrayOf().Where(static sizes => sizes.Length < 12);

    [Fact]
    public void The_root_is_that_of_a_list_of_lists()
        => Prop.ForAll(Sizes.ToArbitrary(), sizes =>
        {
            byte[][] blobs = [.. sizes.Select(Blob)];
            var first = 0u;
            var leaves = new List<ReadOnlyMemory<byte>>();
            foreach (var blob in blobs)
            {
                ReadOnlyMemory<byte>[] chunks = [.. blob.Chunk(1024)];
                leaves.Add(ChunkProof.LeafOf(first, (uint)chunks.Length, ListRoot.Of(chunks)));
                first += (uint)chunks.Length;
            }
            Assert.Equal(first == 0 ? Bytes32.Zero : ChunkProof.RootOf((uint)blobs.Length, ListRoot.Of(leaves)),
                Hash(new BlobTrees(), blobs).Root);
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Any_chunks_can_be_opened()
        => Prop.ForAll(Gen.Zip(Sizes.Where(static sizes => sizes.Sum() > 0), Gen.Choose(0, 999)).ToArbitrary(), pair =>
        {
            var (sizes, seed) = pair;
            byte[][] blobs = [.. sizes.Select(Blob)];
            var tree = Hash(new BlobTrees(), blobs);
            byte[][] chunks = [.. blobs.SelectMany(static blob => blob.Chunk(1024))];
            var random = new Random(seed);
            uint[] numbers = [.. Enumerable.Range(0, 20).Select(_ => (uint)random.Next(chunks.Length))
                .Distinct().Order()];
            var runs = numbers.Select(number => tree.Layout.Find(number).Run).Distinct().ToDictionary(
                static run => run, run => ChunkLayout.LeafHashes(
                    run.Run, ChunkLayout.Run(blobs[run.Blob], run.Run).Span));
            Assert.All(runs, run => Assert.True(tree.Holds(run.Key, run.Value)));
            var proof = tree.Prove(numbers, runs);
            var entry = new ShardEntry(
                default, default, tree.Root, tree.Layout.LeafCount, tree.Layout.Bytes, default, 0);
            ReadOnlyMemory<byte>[] opened = [.. numbers.Select(number => chunks[number])];
            Assert.True(proof.Opens(entry, numbers, opened));

            Assert.False(proof.Opens(entry with { ChunkRoot = Hashes.Sha256([1]) }, numbers, opened));
            Assert.False(proof.Opens(entry, [.. numbers.Select(static number => number + 1)], opened));
            Assert.False(proof.Opens(entry, [.. numbers, (uint)chunks.Length], [.. opened, opened[0]]));
            Assert.False(proof.Opens(entry, numbers, [.. opened.SkipLast(1), new byte[1024]]));
            Assert.False((proof with { Blobs = [] }).Opens(entry, numbers, opened));
            var moved = proof.Blobs[0] with { First = proof.Blobs[0].First + 1 };
            Assert.False((proof with { Blobs = [moved, .. proof.Blobs.Skip(1)] }).Opens(entry, numbers, opened));
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void A_blob_is_hashed_once_wherever_it_comes_to_lie()
    {
        var trees = new BlobTrees();
        byte[][] blobs = [Blob(63 * 1024, 0), Blob(66 * 1024, 1)];
        Hash(trees, blobs);
        byte[][] more = [Blob(5000, 99), .. blobs];
        Assert.Equal([Layout(more)[0]], trees.Lacking(Layout(more)));
        Assert.Equal(Hash(new BlobTrees(), more).Root, Hash(trees, more).Root);
        Assert.Equal(Hash(new BlobTrees(), blobs[1..]).Root, Hash(trees, blobs[1..]).Root);
        Assert.Empty(trees.Lacking(Layout(more)));
    }

    [Fact]
    public void Noted_hashes_are_read_back_and_other_bytes_give_none()
        => Prop.ForAll(Gen.Zip(Sizes, Gen.Choose(0, 999)).ToArbitrary(), pair =>
        {
            byte[][] blobs = [.. pair.Item1.Select(Blob)];
            var (trees, again) = (new BlobTrees(), new BlobTrees());
            var root = Hash(trees, blobs).Root;
            foreach (var (blob, tree) in BlobTrees.Read(trees.ToArray()))
                again.Add(blob, tree);
            Assert.Empty(again.Lacking(Layout(blobs)));
            Assert.Equal(root, again.Build(Layout(blobs)).Root);
            var noted = trees.ToArray();
            Assert.Empty(BlobTrees.Read(noted.AsSpan(0, pair.Item2 % noted.Length)));
            BlobTrees.Read(OpCodecTests.Mutate(noted, new Random(pair.Item2)));
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Blobs_that_are_long_gone_are_forgotten()
    {
        var trees = new BlobTrees();
        byte[][] blobs = [.. Enumerable.Range(0, 4100).Select(static seed => Blob(10, seed))];
        Hash(trees, blobs);
        Hash(trees, [blobs[0]]);
        Assert.Equal([Layout(blobs)[1]], trees.Lacking(Layout(blobs[..2])));
    }

    static ChunkTree Hash(BlobTrees trees, byte[][] blobs)
    {
        var layout = Layout(blobs);
        var lacking = trees.Lacking(layout).ToHashSet();
        foreach (var (blob, data) in Samples.BlobsOf(layout).Zip(blobs).Where(pair => lacking.Contains(pair.First)))
            trees.Add(blob, BlobTrees.Hash(data));
        return trees.Build(layout);
    }

    static ChunkLayout Layout(byte[][] blobs)
        => new([.. blobs.Select(static blob => new BlobRef(Hashes.Sha256(blob), (uint)blob.Length))]);

    static byte[] Blob(int length, int seed)
    {
        var bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
