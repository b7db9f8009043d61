using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Tests.Hypergraph;

/// <summary>A shard with 100 TB of synthetic blocks: one page of the layout, repeated.</summary>
public sealed class TerabyteTests
{
    const long ShardBytes = 100_000_000_000_000;
    const uint BlockBytes = (1 << 20) + 16;

    [Theory]
    [InlineData(LayoutPage.RowsMax)]
    [InlineData(199)]
    public void Replicas_with_different_pages_commit_to_the_same_blocks(int rows)
    {
        var layout = LayoutOf(BlockBytes, rows);
        Assert.InRange(layout.Bytes, (ulong)ShardBytes, ulong.MaxValue);
        Assert.Equal(layout.Bytes, (ulong)layout.BlobCount * BlockBytes);

        var provable = layout.Provable();
        Assert.Equal(uint.MaxValue / ChunkLayout.ChunksOf(BlockBytes), (uint)provable.BlobCount);
        Assert.Equal(provable.BlobCount - 1, provable.BlobOf(provable.LeafCount - 1));
        Assert.Same(provable, provable.Provable());
    }

    [Fact]
    public void A_challenge_is_answered_and_verified()
    {
        const int Steps = 16;
        // Larger than real blocks, so that their list is quick to hash.
        var block = new byte[32 << 20];
        var layout = LayoutOf((uint)block.Length, rows: 16).Provable();
        var leaves = block.Chunk(ChunkLayout.RunBytes)
            .Select((run, i) => ChunkLayout.LeafHashes((uint)i, run)).ToList();
        var hashed = new HashedBlob(
            BlobTrees.Hash(block).Root, leaves.Select(run => ListRoot.OfLeafHashes(run)).ToArray());
        var pages = layout.Pages.Distinct().ToDictionary(
            page => page, page => new HashedPage(IndexStore.InMemory, page, [.. page.Read().Select(_ => hashed)]));
        var tree = new ChunkTree(layout, [.. layout.Pages.Select(page => pages[page])]);
        var entry = new ShardEntry(default, default, tree.Root, layout.LeafCount, layout.Bytes, default, 0);

        var seed = Hashes.Sha256([1]);
        var walk = new StorageChallenge(seed, entry.LeafCount, Steps);
        while (!walk.IsComplete)
            walk.Give(block.AsMemory(0, ChunkLayout.ChunkBytes));
        var body = walk.ToBody(entry, chunks => tree.Prove(chunks,
            chunks.Select(chunk => layout.Find(chunk).Run).ToDictionary(run => run, run => leaves[(int)run.Run])));

        Assert.Contains(walk.Indices, index => index > int.MaxValue);
        Assert.Equal(WorkReject.None, StorageProofRules.Verify(body, entry, seed, Steps));
    }

    static ChunkLayout LayoutOf(uint blockBytes, int rows)
    {
        var page = new LayoutPage(
            IndexStore.InMemory, [.. Enumerable.Repeat(new NamedBlob(default, 0, new(default, blockBytes)), rows)]);
        return new(IndexStore.InMemory, [.. Enumerable.Repeat(page, (int)(ShardBytes / page.Bytes) + 1)]);
    }
}
