using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Frames;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

public sealed class PastTests
{
    const int Objects = 150;

    [Fact]
    public async Task Journals_let_go_of_what_came_and_went_and_who_lost_its_own_gets_the_rest()
    {
        var chain = new ChainProbe();
        await using var cluster = new TestCluster(3, chain: chain);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await cluster[0].UploadAsync("docs", "kept", new byte[3 * FilesLimits.BlockBytes]);
        for (var i = 0; i < Objects; i++)
            await cluster[i % 3].UploadAsync("docs", $"{i}", [(byte)i]);
        for (var i = 0; i < Objects; i++)
            await cluster[i % 3].AskAsync<ObjectDeleted>(new DeleteObject("docs", $"{i}"));
        var full = await cluster[2].CountEventsAsync();
        // Until one snapshot has all in it that was deleted.
        await GoOnAsync(cluster, chain, async () => await cluster[2].CountEventsAsync() < full / 10);

        await cluster[2].StopAsync();
        cluster[2].LoseDisk();
        cluster[2].Start();
        var heads = GoOnAsync(cluster, chain, async () => await cluster[2].CountEventsAsync() > 0);
        Assert.Equal(new byte[3 * FilesLimits.BlockBytes], await cluster[2].ReadAsync("docs", "kept"));
        await heads;
        await cluster[2].UploadAsync("docs", "new", [1]);
        Assert.Equal([1], await cluster[0].ReadAsync("docs", "new"));
        foreach (var node in new[] { 0, 1, 2 })
        {
            var page = await cluster[node].AskAsync<ObjectPage>(new ListObjects("docs", "", "", "", 1000));
            Assert.Equal(["kept", "new"], page.Items.Select(item => item.Key));
        }
    }

    /// <summary>The chain goes on and commits what the members sign.</summary>
    internal static async Task GoOnAsync(TestCluster cluster, ChainProbe chain, Func<Task<bool>> until)
    {
        using var limit = new CancellationTokenSource(Hang.Limit);
        while (!await until())
        {
            limit.Token.ThrowIfCancellationRequested();
            PublishFrame(cluster, chain);
            foreach (var node in Enumerable.Range(0, cluster.Members.Count).Where(node => cluster[node].IsUp))
                await cluster[node].AskShardsAsync<ShardList>(new GetShards());
        }
    }

    internal static void PublishFrame(TestCluster cluster, ChainProbe chain)
    {
        var committed = new List<ShardEntryCommitted>();
        while (chain.TryNext(out var request))
        {
            Assert.True(Canonical.TryRead<ShardUpdate>(request!.Body.Span, out var update));
            committed.Add(new ShardEntryCommitted(update.Entry, update.Cut, update.BaseFrame, cluster.Frame + 1));
            chain.Commit(committed[^1]);
        }
        cluster.Publish(ChainProbe.Head(++cluster.Frame, [.. committed]));
    }
}
