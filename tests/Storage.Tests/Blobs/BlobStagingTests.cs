using Microsoft.Data.Sqlite;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Tests.Journal;
using QuilActors.Tests.Shared;

namespace QuilActors.Storage.Tests.Blobs;

/// <summary>Real packs with a real journal.</summary>
public sealed class BlobStagingTests : IDisposable
{
    readonly string _root = Directory.CreateTempSubdirectory("quil-staging-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_power_loss_between_any_two_syncs_keeps_every_blob_that_a_commit_followed()
    {
        for (var seed = 0; seed < Tier.Count(fast: 3, all: 20, soak: 100); seed++)
        {
            foreach (var (image, durable) in await RunWithPowerLossesAsync(seed))
                await AssertHasAsync(image, durable);
        }
    }

    [Fact]
    public async Task Staged_blobs_share_the_sync_of_a_checkpoint_and_then_leave_the_journal()
    {
        using var node = await Node.StartAsync(_root, 1);
        for (var i = 0; i < 20; i++)
        {
            await node.Staging.StageAsync([Blob(i)]);
            await node.CommitAsync();
        }
        Assert.Equal((0, 20), (node.Disk.Syncs, LoggedIn(node.LosePower())));
        await node.Staging.CheckpointAsync();
        await node.CommitAsync();
        Assert.Equal((1, 0), (node.Disk.Syncs, LoggedIn(node.LosePower())));
    }

    [Fact]
    public async Task Neither_a_failed_commit_nor_a_failed_sync_takes_a_blob_from_the_log()
    {
        using var node = await Node.StartAsync(_root, 1);
        await node.CommitAsync();
        await node.Staging.StageAsync([Blob(1)]);
        await Assert.ThrowsAsync<SqliteException>(() => node.Journal.Appender.AppendAsync([("a", Rows.Row(1))]));
        node.Disk.BeforeSync = static () => throw new IOException("input/output error");
        await node.Staging.CheckpointAsync();
        node.Disk.BeforeSync = static () => { };
        await node.Staging.CheckpointAsync();
        await node.CommitAsync();

        Assert.True(node.Staging.HasFailed);
        Assert.Equal(1, LoggedIn(node.LosePower()));
    }

    [Fact]
    public async Task A_recovery_that_the_disk_refuses_is_reported()
    {
        using var node = await Node.StartAsync(_root, 1);
        await node.Staging.StageAsync([Blob(1)]);
        await node.CommitAsync();
        var image = node.LosePower();
        using var journal = new SqliteFile(Path.Combine(image, "journal.db"), 0);
        using var store = new BlobFolder(image, new BlobDisk { Sync = static (_, _) => throw new IOException() });
        Assert.False(await store.RecoverAsync(journal.Appender.Blobs));
    }

    [Fact]
    public async Task Staging_needs_the_journal_and_may_take_half_of_the_reserve()
    {
        using var journal = new SqliteFile(Path.Combine(_root, "journal.db"), 0);
        using var folder = new BlobFolder(_root, reserveBytes: new DriveInfo(_root).AvailableFreeSpace * 3 / 2);
        IBlobStore store = folder;
        Assert.False(store.CanStage);
        await folder.RecoverAsync(journal.Appender.Blobs);

        var full = await Assert.ThrowsAsync<BlobStoreException>(async () => await store.StageAsync([Blob(1)]));
        Assert.Equal(BlobFault.DiskFull, full.Fault);
        await store.StageAsync([Blob(1)], usesReserve: true);
        await store.StageAsync([Blob(1)]);
        Assert.NotNull(await store.GetAsync(Blob(1).Hash));
    }

    async Task<List<(string Image, int[] Durable)>> RunWithPowerLossesAsync(int seed)
    {
        using var node = await Node.StartAsync(_root, seed);
        var (random, images) = (new Random(seed), new List<(string, int[])>());
        HashSet<int> staged = [], durable = [];
        node.Disk.BeforeSync = () => images.Add((node.LosePower(), [.. durable]));
        for (var step = 0; step < 24; step++)
        {
            var number = random.Next(8);
            switch (random.Next(8))
            {
                case 0:
                    await node.Staging.CheckpointAsync();
                    break;
                case 1:
                    Assert.Null(await node.Packs.PutAsync(Blob(number).Hash, Blob(number).Data));
                    durable.Add(number);
                    break;
                case 2:
                    staged.Remove(number);
                    durable.Remove(number);
                    node.Packs.Delete(Blob(number).Hash);
                    await node.Packs.CompactAsync();
                    break;
                case 3 or 4:
                    node.Disk.BeforeSync();
                    await node.CommitAsync();
                    durable.UnionWith(staged);
                    break;
                default:
                    await node.Staging.StageAsync([Blob(number)]);
                    staged.Add(number);
                    break;
            }
        }
        node.Disk.BeforeSync();
        return images;
    }

    static async Task AssertHasAsync(string image, int[] blobs)
    {
        using var journal = new SqliteFile(Path.Combine(image, "journal.db"), 0);
        using var store = new BlobFolder(image, new BlobDisk { Sync = static (_, _) => { } });
        Assert.True(await store.RecoverAsync(journal.Appender.Blobs));
        foreach (var number in blobs)
            Assert.True(await store.GetAsync(Blob(number).Hash) is not null, $"{image} lacks blob {number}");
    }

    static int LoggedIn(string image)
    {
        using var journal = new SqliteFile(Path.Combine(image, "journal.db"), 0);
        return journal.Appender.Blobs.TakeRecovered().Count;
    }

    static SmallBlob Blob(int number)
        => SmallBlob.Of(Enumerable.Repeat((byte)(number + 1), 1 + 700 * number).ToArray());

    sealed class Node : IDisposable
    {
        readonly string _folder;
        int _events, _images;

        Node(string folder, int seed)
        {
            (_folder, Disk) = (folder, new PowerLossDisk(folder, new Random(~seed)));
            Packs = new BlobPacks(Path.Combine(folder, "packs"), static _ => null, new NoTimers(), Disk.Calls);
            Journal = new SqliteFile(Path.Combine(folder, "journal.db"), 0);
            Staging = new BlobStaging(Packs, Journal.Appender.Blobs, new NoTimers());
        }

        public PowerLossDisk Disk { get; }

        public BlobPacks Packs { get; }

        public SqliteFile Journal { get; }

        public BlobStaging Staging { get; }

        public static async Task<Node> StartAsync(string root, int seed)
        {
            var node = new Node(Path.Combine(root, $"seed-{seed}"), seed);
            await node.Staging.RecoverAsync();
            return node;
        }

        public Task CommitAsync() => Journal.Appender.AppendAsync([("a", Rows.Row(++_events))]);

        /// <returns>A folder with what remains. Between commits, all of the journal is synced.</returns>
        public string LosePower()
        {
            var image = Directory.CreateDirectory($"{_folder}-{++_images}").FullName;
            Disk.CopyTo(image);
            foreach (var name in (string[])["journal.db", "journal.db-wal"])
                File.Copy(Path.Combine(_folder, name), Path.Combine(image, name));
            return image;
        }

        public void Dispose()
        {
            Staging.Dispose();
            Packs.Dispose();
            Journal.Dispose();
        }
    }

    sealed class NoTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
            => base.CreateTimer(static _ => { }, state, dueTime, period);
    }
}
