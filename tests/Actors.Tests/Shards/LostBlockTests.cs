using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Tests.Shards;

public sealed class LostBlockTests
{
    [Fact]
    public async Task A_check_repairs_what_it_can_and_names_the_version_that_is_lost()
    {
        await using var cluster = new TestCluster(2);
        var node = cluster[0];
        await node.AskAsync<BucketCreated>(new CreateBucket("docs") { HasLock = true });
        var old = await node.UploadAsync("docs", "a", [1]);
        var oldBlock = Assert.Single(node.Blobs.Hashes);
        await node.UploadAsync("docs", "a", new byte[34 * FilesLimits.BlockBytes]);
        await node.AskAsync<ObjectDeleted>(new DeleteObject("docs", "a"));
        foreach (var hash in node.Blobs.Hashes.ToList())
            node.Blobs.Lose(hash);
        // Last, because the peer repairs its copy in the background for as long as there is an intact one.
        cluster[1].Blobs.Damage(oldBlock);

        var pages = new List<CheckPage>();
        for (var next = new CheckRequest("docs"); next is not null; next = pages[^1].Next)
            pages.Add(await node.AskAsync<CheckPage>(next));

        Assert.Equal((2, 2, 35), (pages.Count, pages.Sum(page => page.Objects), pages.Sum(page => page.Blocks)));
        var lost = Assert.Single(pages.SelectMany(page => page.Items), one => one.State != DamageState.Repaired);
        Assert.Equal(("a", old.Version, DamageState.Lost), (lost.Key, lost.Version, lost.State));
        Assert.Equal(34, node.Blobs.Count);
    }

    [Theory]
    [InlineData(false, ChainLevel.Resilience)]
    [InlineData(true, ChainLevel.Resilience)]
    [InlineData(true, ChainLevel.Safety)]
    public async Task A_lost_block_costs_a_rebuilt_node_one_object(bool isCompacted, int level)
    {
        const int Others = 20, BlobBytes = 1 + 16;
        var chain = new ChainProbe();
        await using var cluster = new TestCluster(3, chain: chain, level: level);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        var victim = await cluster[0].UploadAsync("docs", "victim", new byte[100_000]);
        var block = Assert.Single(cluster[0].Blobs.Hashes);
        for (var i = 0; i < Others; i++)
            await cluster[0].UploadAsync("docs", $"{i}", [(byte)i]);
        await cluster[1].ReadAsync("docs", "victim");
        if (isCompacted)
        {
            await CommitsAsync(Others * BlobBytes + 100_016);
            var settled = cluster.Frame + 30;
            await PastTests.GoOnAsync(cluster, chain, () => Task.FromResult(cluster.Frame > settled));
        }
        await cluster[2].StopAsync();
        cluster[2].LoseDisk();
        cluster[0].Blobs.Damage(block);
        cluster[1].Blobs.Lose(block);
        cluster[2].Start();

        var read = cluster[2].ReadAsync("docs", "7");
        await PastTests.GoOnAsync(cluster, chain, async () => await cluster[2].CountEventsAsync() > 0);
        Assert.Equal([7], await read);
        for (var i = 0; i < 3; i++)
            await cluster[i].AskAsync<FilesFailed>(new ReadBlock(victim, 0));
        Assert.Empty((await cluster[2].AskAsync<ObjectStat>(new StatObject("docs", "victim"))).Blocks[0].Holders);

        // The members commit and prove the rest of the shard.
        await CommitsAsync(Others * BlobBytes);
        foreach (var entry in chain.Committed.Where(one => one.Entry.LeafCount > 0))
        {
            var update = ShardUpdate.Assemble(entry.Entry, entry.BaseFrame, entry.Cut, [],
                new SortedDictionary<Protocols.Wire.Bytes32, ReadOnlyMemory<byte>>());
            await EntryTests.ProvesOnceCaughtUpAsync(cluster[2], update, 1);
        }

        Task CommitsAsync(long bytes) => PastTests.GoOnAsync(
            cluster, chain, () => Task.FromResult(chain.Committed.Sum(one => (long)one.Entry.Bytes) == bytes));
    }
}
