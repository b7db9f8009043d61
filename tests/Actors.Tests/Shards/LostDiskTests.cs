using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Rollback;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Node 0 writes while node 2 is down, loses its disk, and starts again with only node 2.</summary>
public sealed class LostDiskTests
{
    [Fact]
    public async Task A_learner_and_a_stale_member_are_no_quorum()
    {
        await using var cluster = new TestCluster(3);
        await LoseAsync(cluster, new StateVerdict(StateCheck.Confirmed, StateParts.All, 1), written: 1);
        var refusals = await Task.WhenAll(cluster[0].AskShardsAsync<ShardFailed>(new SyncShards()),
            cluster[2].AskShardsAsync<ShardFailed>(new SyncShards()));
        Assert.All(refusals, static failed => Assert.Equal(ShardFault.NoQuorum, failed.Fault));
        cluster[1].Start();
        Assert.Equal([1], await cluster[0].ReadAsync("docs", "both"));
    }

    [Theory]
    [InlineData(1, 6)]
    [InlineData(6, 1)]
    [InlineData(0, 0)]
    public async Task After_an_undetected_loss_the_forked_log_is_merged_and_survives_a_restart(int before, int after)
    {
        var chain = new ChainProbe();
        await using var cluster = new TestCluster(3, chain: chain);
        await LoseAsync(cluster, StateVerdict.Intact, before);
        await WriteAsync(cluster[0], "new", after, 2);
        cluster[1].Start();
        using var patience = new CancellationTokenSource(Hang.Limit);
        await cluster[1].AskShardsAsync<ShardList>(new GetShards());
        while (!Array.TrueForAll(await Task.WhenAll(Enumerable.Range(0, 3).Select(node
                => cluster[node].AskAsync(new ListObjects("docs", "", "", "", 100)))),
            answer => answer is ObjectPage page && page.Items.Count == before + after + 1)
            || !await HaveEqualVersionsAsync(cluster))
            patience.Token.ThrowIfCancellationRequested();
        await cluster[0].UploadAsync("docs", "later", [3]);
        for (var node = 0; node < 3; node++)
        {
            await cluster[node].StopAsync();
            cluster[node].Start();
            Assert.Equal([2], await cluster[node].ReadAsync("docs", "both"));
            Assert.Equal([3], await cluster[node].ReadAsync("docs", "later"));
            for (var i = 0; i < before; i++)
                Assert.Equal([1], await cluster[node].ReadAsync("docs", $"old{i}"));
        }
        // The chain accepts entries of the merged shards.
        await PastTests.GoOnAsync(cluster, chain, async () =>
            (await cluster[1].AskShardsAsync<ShardList>(new GetShards())).Items
                .All(static shard => shard.Versions.Count == 0 || shard.CommittedFrame > 0));
    }

    /// <summary>Equal listings do not show that every replica has left the losing branch. Without frames, a replica
    /// needs a read of its own to compare logs, and until then it fails the reads of the others.</summary>
    static async Task<bool> HaveEqualVersionsAsync(TestCluster cluster)
    {
        var lists = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(node => cluster[node].AskShardsAsync<ShardList>(new GetShards())));
        return lists.All(list => list.Items.Zip(lists[0].Items).All(pair
            => pair.First.Versions.ToHashSet().SetEquals(pair.Second.Versions)));
    }

    static async Task LoseAsync(TestCluster cluster, StateVerdict verdict, int written)
    {
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await cluster[2].AskShardsAsync<ShardsSynced>(new SyncShards());
        await cluster[2].StopAsync();
        await WriteAsync(cluster[0], "old", written, 1);
        await cluster[0].StopAsync();
        await cluster[1].StopAsync();
        cluster[0].LoseDisk();
        cluster[2].Start();
        cluster[0].Start(verdict);
    }

    static async Task WriteAsync(TestNode node, string prefix, int count, byte body)
    {
        await node.UploadAsync("docs", "both", [body]);
        for (var i = 0; i < count; i++)
            await node.UploadAsync("docs", $"{prefix}{i}", [body]);
    }
}
