using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Indexes;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>A node whose indexes are in SQLite answers as one that has rebuilt them.</summary>
public sealed class IndexRestartTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-indexes-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("outdated")]
    [InlineData("damaged")]
    [InlineData("of another journal")]
    public async Task Whatever_its_stored_indexes_are(string how)
    {
        await using var cluster = new TestCluster(1);
        var (node, stored) = (cluster[0], new IndexStore(null, new IndexFolder(_folder.FullName), 4096));
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        await UploadAsync(node, 0, 12);
        await RestartAsync(node, stored);
        await DescribeAsync(node);
        await RestartAsync(node, IndexStore.InMemory, how == "of another journal" ? node.LoseDisk : null);
        await node.AskAsync(new CreateBucket("docs"));
        await UploadAsync(node, 8, 16);
        await node.AskAsync<ObjectDeleted>(new DeleteObject("docs", "9"));
        var live = $"LiveBlocks = {(how == "of another journal" ? 15 : 23)},";
        var expected = await UntilAsync(node, seen => seen.Contains(live, StringComparison.Ordinal));
        Assert.NotEmpty(stored.List("catalog"));

        await RestartAsync(node, stored, how == "damaged" ? DamageRows : null);

        await UntilAsync(node, seen => seen == expected);
        Assert.Equal([10], await node.ReadAsync("docs", "10"));
    }

    static async Task UploadAsync(TestNode node, int first, int count)
    {
        foreach (var number in Enumerable.Range(first, count))
            await node.UploadAsync("docs", $"{number}", [(byte)number]);
    }

    static async Task RestartAsync(TestNode node, IndexStore indexes, Action? meanwhile = null)
    {
        await node.StopAsync();
        meanwhile?.Invoke();
        node.Indexes = indexes;
        node.Start();
    }

    // Each owner of an index follows the shards, and restarts after damage, in its own time.
    static async Task<string> UntilAsync(TestNode node, Func<string, bool> isDone)
    {
        using var limit = new CancellationTokenSource(Hang.Limit);
        var seen = await DescribeAsync(node);
        while (!isDone(seen) && !limit.IsCancellationRequested)
            seen = await DescribeAsync(node);
        Assert.True(isDone(seen), seen);
        return seen;
    }

    static async Task<string> DescribeAsync(TestNode node)
    {
        if (await node.AskShardsAsync<object>(new SyncShards()) is ShardFailed failed)
            return failed.Reason;
        var page = await node.AskAsync<ObjectPage>(new ListObjects("docs", "", "", "", 100));
        var use = await node.AskAsync<StorageUse>(new GetStorageUse());
        var shards = await node.AskShardsAsync<ShardList>(new GetShards());
        return $"{string.Join(' ', page.Items.Select(static one => one.Key))} {use.Blocks} "
            + string.Join(' ', shards.Items.Select(static one => (one.Atoms, one.Visible)));
    }

    // The first three pages have the schema and the header.
    void DamageRows()
    {
        foreach (var file in _folder.GetFiles("*.db"))
        {
            var bytes = File.ReadAllBytes(file.FullName);
            bytes.AsSpan(3 * 4096).Clear();
            File.WriteAllBytes(file.FullName, bytes);
        }
    }
}
