using FsCheck;
using FsCheck.Fluent;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

/// <summary>A layout that is made from another one is the same as one that is made from all atoms.</summary>
public sealed class ShardContentTests
{
    static readonly OsSchema Rules = new();
    static readonly ShardName Name = new(Vocabulary.App, 0);
    static readonly Instant Now = Instant.FromUnixMilliseconds(1_000_000);

    [Fact]
    public void Cuts_in_any_order_have_the_blobs_and_the_root_that_a_new_replica_finds()
        => Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            var random = new Random(seed);
            var (replica, trees, batches) = (Replica(), new BlobTrees(), new List<Batch>());
            for (var step = 0; step < 20; step++)
            {
                batches.Add(Write(replica, random.Next(2), Enumerable.Range(0, 40).Where(_ => random.Next(6) == 0)
                    .Append(40).Select(number => random.Next(4) == 0 ? Remove(number) : Add(number))));
                var cut = AnyCut(replica, random);
                if (random.Next(5) == 0)
                {
                    replica.Fold(cut);
                    continue;
                }
                var fresh = Replica();
                batches.ForEach(fresh.Apply);
                var (expected, layout) = (fresh.ContentAt(cut), replica.ContentAt(cut));
                Assert.Equal(Samples.BlobsOf(expected), Samples.BlobsOf(layout));
                Assert.Equal(Hash(new BlobTrees(), expected).Root, Hash(trees, layout).Root);
            }
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Only_new_blobs_are_hashed_also_after_a_step_back_and_after_most_were_deleted()
    {
        var (replica, trees) = (Replica(), new BlobTrees());
        foreach (var some in Enumerable.Range(0, 5_000).Chunk(500))
            Write(replica, 0, some.Select(Add));
        var (all, first) = (replica.Versions, Hash(trees, replica.ContentAt(replica.Versions)));
        var blobs = Samples.BlobsOf(first.Layout);

        Write(replica, 0, [Remove(0), Add(5_000)]);
        Assert.Equal([BlobOf(5_000)], trees.Lacking(replica.ContentAt(replica.Versions)));
        Hash(trees, replica.ContentAt(replica.Versions));
        Assert.Empty(trees.Lacking(replica.ContentAt(all)));

        foreach (var some in Enumerable.Range(1, 4_900).Chunk(500))
            Write(replica, 0, some.Select(Remove));
        var few = replica.ContentAt(replica.Versions);
        Assert.Equal(100, few.BlobCount);
        Assert.InRange(few.Pages.Length, 1, 2);
        Assert.Empty(trees.Lacking(few));
        Assert.Equal(Hash(new BlobTrees(), few).Root, Hash(trees, few).Root);
        Assert.Equal(blobs, Samples.BlobsOf(first.Layout));
    }

    [Fact]
    public void Every_chunk_is_found_in_its_blob_among_empty_ones()
        => Prop.ForAll(Gen.Elements(0u, 0u, 1u, 1024u, 3000u).ArrayOf().ToArbitrary(), sizes =>
        {
            var layout = new ChunkLayout([.. sizes.Select(static size => new BlobRef(default, size))]);
            var chunks = sizes.SelectMany(static (size, blob) => Enumerable.Range(0, (int)ChunkLayout.ChunksOf(size))
                .Select(place => (new ChunkRun(blob, 0), place)));
            Assert.Equal(chunks, Enumerable.Range(0, (int)layout.LeafCount).Select(leaf => layout.Find((uint)leaf)));
        }).QuickCheckThrowOnFailure();

    static ShardReplica Replica() => new(Name, Rules, static _ => false);

    static VersionVector AnyCut(ShardReplica replica, Random random) => VersionVector.Of(replica.Versions.Entries
        .Select(one => (one.Author, (ulong)random.NextInt64((long)replica.Past[one.Author], (long)one.Sequence + 1))));

    static Batch Write(ShardReplica replica, int author, IEnumerable<OpBody> bodies)
    {
        var batch = replica.Author(bodies, [], Samples.Authors[author], Now);
        replica.Apply(batch);
        return batch;
    }

    static AtomContent Block(int number) => FileAtoms.Block(Samples.Bytes(1), (ulong)number,
        (uint)(1 + number % 50 * 40), new SealedBlock(Hashes.Sha256(BitConverter.GetBytes(number)), default, 0));

    static BlobRef BlobOf(int number) => Rules.BlobOf(Block(number))!.Value;

    static OpBody Add(int number) => new AddAtom(Block(number));

    static OpBody Remove(int number) => new RemoveAtom(Block(number).Key, 0);

    static ChunkTree Hash(BlobTrees trees, ChunkLayout layout)
    {
        foreach (var blob in trees.Lacking(layout))
        {
            var data = new byte[blob.Size];
            data[0] = blob.Hash.ToArray()[0];
            trees.Add(blob, BlobTrees.Hash(data));
        }
        return trees.Build(layout);
    }
}
