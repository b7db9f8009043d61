using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class StripedBlockTests
{
    static readonly byte[] Large = new Random(1).GetItems<byte>([1, 2, 3], FilesLimits.BlockBytes + 5);

    readonly ScriptedHolders _holders = new();
    readonly ChainProbe _chain = new();

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task A_rebuilt_member_copies_only_unstriped_blocks_and_reads_all(uint framesToCompact)
    {
        await using var cluster = new TestCluster(3, chain: _chain);
        await FillAndReleaseAsync(cluster);
        var compacted = cluster.Frame + framesToCompact;
        await GoOnAsync(cluster, () => cluster.Frame >= compacted);
        await cluster[0].UploadAsync("docs", "unstriped", [2]);
        await cluster[1].AskShardsAsync<ShardsSynced>(new SyncShards());
        await cluster[2].StopAsync();
        cluster[2].LoseDisk();
        cluster[2].Start();
        _holders.Attach(cluster[2]);

        var read = cluster[2].ReadAsync("docs", "large");
        await PastTests.GoOnAsync(cluster, _chain, async () => await cluster[2].CountEventsAsync() > 0);
        Assert.Equal(Large, await read);
        Assert.Equal([1], await cluster[2].ReadAsync("docs", "small"));
        Assert.Single(cluster[2].Blobs.Hashes);
        await RequireNoDamageAsync(cluster[2]);
    }

    [Fact]
    public async Task With_too_few_holders_reads_can_be_retried_and_nothing_counts_as_lost()
    {
        await using var cluster = new TestCluster(3, chain: _chain);
        await FillAndReleaseAsync(cluster);
        var node = cluster[0];
        var stat = await node.AskAsync<ObjectStat>(new StatObject("docs", "large"));
        Assert.Equal(["h0", "h1", "h2", "h3"], stat.Blocks[0].Stripe!.Holders);

        _holders.Script = "LFF.";
        Assert.Equal(FilesError.Busy, (await node.AskAsync<FilesFailed>(new ReadBlock(stat.Info, 0))).Error);
        var page = await node.AskAsync<CheckPage>(new CheckRequest("docs"));
        Assert.Equal([DamageState.Missing, DamageState.Missing], page.Items.Select(static one => one.State));
        await RequireNoDamageAsync(node);

        _holders.Script = "LF..";
        Assert.Equal(Large, await node.ReadAsync("docs", "large"));
        Assert.Empty((await node.AskAsync<CheckPage>(new CheckRequest("docs"))).Items);
        Assert.Empty(node.Blobs.Hashes);
    }

    [Fact]
    public async Task A_block_is_lost_once_too_many_holders_deny_it_and_in_doubt_while_they_are_down()
    {
        await using var cluster = new TestCluster(3, chain: _chain);
        await FillAndReleaseAsync(cluster);
        var stat = await cluster[0].AskAsync<ObjectStat>(new StatObject("docs", "large"));
        _holders.DropAll();

        Assert.Equal((FilesError.Busy, true), await ReadAsync("FF.."));
        Assert.Equal((FilesError.Integrity, false), await ReadAsync("F..."));

        async Task<(FilesError, bool)> ReadAsync(string script)
        {
            _holders.Script = script;
            var failed = await cluster[0].AskAsync<FilesFailed>(new ReadBlock(stat.Info, 0));
            return (failed.Error, Protocols.Hypergraph.Replication.BlockFailures.MayBeTemporary(failed.Code));
        }
    }

    [Fact]
    public async Task A_disk_that_striping_frees_is_busy_rather_than_full()
    {
        await using var cluster = new TestCluster(3, chain: _chain);
        await FillAndReleaseAsync(cluster);
        cluster[0].Blobs.IsFull = true;
        var store = new StoreBlob(Protocols.Hypergraph.Hashes.Sha256([9]), new byte[] { 9 });
        await PastTests.GoOnAsync(cluster, _chain,
            async () => (await cluster[0].AskShardsAsync<ShardFailed>(store)).Fault == ShardFault.Busy);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1, 2)]
    public async Task A_block_that_was_encrypted_in_place_is_stored_once_there_is_room(params int[] full)
    {
        await using var cluster = new TestCluster(3, chain: _chain);
        await FillAndReleaseAsync(cluster);
        var (node, lent) = (cluster[0], LentBytes.Take());
        Array.ForEach(full, index => cluster[index].Blobs.IsFull = true);
        var id = (await node.AskAsync<UploadBegun>(new BeginUpload("docs", "new", "", FilesLimits.NoNotes))).UploadId;
        var probe = new StoreBlob(Protocols.Hypergraph.Hashes.Sha256([9]), new byte[] { 9 });
        await PastTests.GoOnAsync(cluster, _chain,
            async () => await node.AskShardsAsync<ShardFailed>(probe) == ShardFailed.AwaitsRoom);
        "text"u8.CopyTo(lent.Memory.Span);
        var store = new StoreBlock(id, 0, lent.Memory[..4]) { Lent = lent };
        Assert.Equal(FilesFailed.AwaitsRoom, await node.AskAsync<FilesFailed>(store));
        Array.ForEach(full, index => cluster[index].Blobs.IsFull = false);
        await node.AskAsync<BlockStored>(store with { IsRepeated = true });
        await node.AskAsync<ObjectStored>(new CompleteUpload(id, new byte[16], 4));
        Assert.Equal("text"u8.ToArray(), await node.ReadAsync("docs", "new"));
    }

    [Fact]
    public async Task A_member_that_missed_a_rewrite_catches_up_and_reads_the_new_stripe()
    {
        await using var cluster = new TestCluster(3, chain: _chain);
        var catalog = await FillAsync(cluster[0]);
        await cluster[2].AskShardsAsync<ShardsSynced>(new SyncShards());
        _holders.Attach(cluster[2]);
        // It can still send requests, but receives none.
        cluster.Handlers[cluster[2].Peer] = cluster[2].System.DeadLetters;
        _holders.DropAll();
        await _holders.StripeAsync(cluster[0], catalog);

        var hash = cluster[2].Blobs.Hashes.First();
        cluster[2].Blobs.Lose(hash);
        var read = await cluster[2].AskShardsAsync<BlobBytes>(new ReadBlob(hash));
        Assert.Equal(await cluster[0].Blobs.GetAsync(hash), read.Data.ToArray());
    }

    [Fact]
    public async Task Shards_on_other_machines_report_striped_blocks_too()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(
            1, chain: _chain, spread: node => machines ??= new TestMachines(node));
        await using var _ = machines;
        await FillAndReleaseAsync(cluster);
        Assert.Equal(Large, await cluster[0].ReadAsync("docs", "large"));
    }

    [Fact]
    public async Task The_catalog_follows_the_shards_after_their_manager_restarts()
    {
        await using var cluster = new TestCluster(1);
        var catalog = await FillAsync(cluster[0]);
        // A malformed message makes it throw.
        cluster[0].Shards.Tell(new Actors.Contracts.HeadChanged(null!, default, [], []));
        await cluster[0].UploadAsync("docs", "later", [3]);
        Assert.Equal(17, await CatalogQuery.AskAsync(catalog, static (stripes, _) => stripes.UnstripedBytes));
    }

    async Task<IActorRef> FillAsync(TestNode node)
    {
        var catalog = _holders.Attach(node);
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        await node.UploadAsync("docs", "large", Large);
        await node.UploadAsync("docs", "small", [1]);
        await _holders.StripeAsync(node, catalog);
        return catalog;
    }

    async Task FillAndReleaseAsync(TestCluster cluster)
    {
        await FillAsync(cluster[0]);
        Assert.Equal(3, cluster[0].Blobs.Count);
        await GoOnAsync(cluster,
            () => Enumerable.Range(0, cluster.Members.Count).All(i => cluster[i].Blobs.Count == 0));
        Assert.All(_chain.Committed, static one => Assert.Equal(0u, one.Entry.LeafCount));
    }

    Task GoOnAsync(TestCluster cluster, Func<bool> until)
        => PastTests.GoOnAsync(cluster, _chain, () => Task.FromResult(until()));

    static async Task RequireNoDamageAsync(TestNode node)
    {
        var (missing, lost, repaired, _, _) = await node.AskShardsAsync<BlockHealth>(new GetBlockHealth());
        Assert.Equal((0, 0, 0L), (missing, lost, repaired));
    }
}
