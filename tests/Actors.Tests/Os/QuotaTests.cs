using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Tests.Shards;

namespace QuilActors.Actors.Tests.Os;

public sealed class QuotaTests
{
    [Fact]
    public async Task At_the_quota_of_objects_one_may_be_replaced_and_a_deletion_makes_room()
    {
        await using var cluster = await StartAsync(new FilesQuota(Objects: 2));
        var node = cluster[0];
        await node.UploadAsync("docs", "a", [1]);
        await cluster[1].UploadAsync("docs", "b", [1]);
        await node.AskAsync<ObjectInfo>(new HeadObject("docs", "b"));
        Assert.Equal(FilesError.OverQuota, (await node.AskAsync<FilesFailed>(Begin("c"))).Error);
        await node.UploadAsync("docs", "a", [2]);
        await node.AskAsync<ObjectDeleted>(new DeleteObject("docs", "b"));
        await node.UploadAsync("docs", "c", [3]);
    }

    [Fact]
    public async Task Bytes_that_came_through_any_node_count_until_they_are_deleted()
    {
        await using var cluster = await StartAsync(new FilesQuota(Bytes: 3 * FilesLimits.BlockBytes));
        var node = cluster[0];
        await cluster[1].UploadAsync("docs", "large", new byte[3 * FilesLimits.BlockBytes]);
        await UntilAsync(node, static answer => answer is FilesFailed { Error: FilesError.OverQuota });
        await node.AskAsync<ObjectDeleted>(new DeleteObject("docs", "large"));
        await UntilAsync(node, static answer => answer is BlockStored);
    }

    static BeginUpload Begin(string key) => new("docs", key, "", new Dictionary<string, string>());

    static async Task<TestCluster> StartAsync(FilesQuota quota)
    {
        var cluster = new TestCluster(3);
        await cluster[0].StopAsync();
        cluster[0].Quota = quota;
        cluster[0].Start();
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        return cluster;
    }

    /// <summary>With one byte at a time, which alone would never fill the quota.</summary>
    static async Task UntilAsync(TestNode node, Func<object, bool> isThere)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        for (var answer = new object(); !isThere(answer) && await tick.WaitForNextTickAsync(limit.Token);)
        {
            var begun = await node.AskAsync<UploadBegun>(Begin("small"));
            answer = await node.AskAsync(new StoreBlock(begun.UploadId, 0, new byte[1]));
            await node.AskAsync(new AbortUpload(begun.UploadId));
        }
    }
}
