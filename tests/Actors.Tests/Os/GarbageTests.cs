using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Actors.Tests.Os;

public sealed class GarbageTests
{
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Blocks_of_deleted_and_overwritten_objects_leave_every_node()
    {
        await using var cluster = new TestCluster(3);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await cluster[0].UploadAsync("docs", "gone", Bytes(FilesLimits.BlockBytes + 1));
        await cluster[0].UploadAsync("docs", "k", Bytes(1000));
        await cluster[1].UploadAsync("docs", "k", Bytes(2000));
        await cluster[1].AskAsync<ObjectDeleted>(new DeleteObject("docs", "gone"));

        var found = await cluster[2].AskAsync<GarbageCollected>(new CollectGarbage(IsDryRun: true));
        // The small one went with its File.
        Assert.Equal((2, FilesLimits.BlockBytes + 1L), (found.Blocks, found.Bytes));
        var collected = await cluster[2].AskAsync<GarbageCollected>(new CollectGarbage(IsDryRun: false));
        Assert.Equal((found.Blocks, found.Bytes), (collected.Blocks, collected.Bytes));
        Assert.Equal(new BlockTotals(1, 2000, 0, 0), collected.Left);
        await BlobsAre(cluster, 1);
        for (var i = 0; i < 3; i++)
            Assert.Equal(2000, (await cluster[i].ReadAsync("docs", "k")).Length);
    }

    /// <summary>Its blocks are nowhere any more when the log that names them is copied.</summary>
    [Fact]
    public async Task A_node_that_was_away_from_before_an_upload_until_after_its_deletion_catches_up()
    {
        await using var cluster = new TestCluster(3);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await cluster[0].UploadAsync("docs", "old", Bytes(10));
        await cluster[2].StopAsync();
        await cluster[0].UploadAsync("docs", "gone", Bytes(1000));
        await cluster[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "gone"));
        await cluster[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "old"));
        await cluster[0].AskAsync<GarbageCollected>(new CollectGarbage(IsDryRun: false));
        await BlobsAre(cluster, 0);
        await cluster[0].UploadAsync("docs", "new", Bytes(100));

        cluster[2].Start();
        Assert.Equal(100, (await cluster[2].ReadAsync("docs", "new")).Length);
        await BlobsAre(cluster, 1);
        await cluster[1].StopAsync();
        await cluster[2].UploadAsync("docs", "next", Bytes(200));
        Assert.Equal(200, (await cluster[0].ReadAsync("docs", "next")).Length);
    }

    /// <summary>As a client does that did not hear the first answer.</summary>
    [Theory]
    [InlineData(1000)]
    [InlineData(FilesLimits.BlockBytes)]
    public async Task A_commit_that_is_repeated_leaves_the_object_whole(int size)
    {
        await using var cluster = new TestCluster(1);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        var shards = new ShardClient(cluster[0].Shards, new ShardPlacement(Vocabulary.App, 2));
        var info = await cluster[0].UploadAsync("docs", "k", Bytes(size));
        var stat = await cluster[0].AskAsync<ObjectStat>(new StatObject("docs", "k"));
        var isSmall = size < FilesLimits.BlockBytes;
        var file = Vocabulary.FileAddress(Protocols.Wire.Bytes32.Zero);
        var target = new FileTarget(
            "docs", "other", "text/plain", info.Metadata, file, new byte[ObjectKey.WrappedBytes]);
        var body = ObjectInfos.BodyOf(
            target, info.Modified, 0, false, [new Attempt(1, (ulong)size)], FilesLimits.NoNotes) with
        {
            OnlyBlock = isSmall ? cluster[0].Blobs.Hashes.Single() : null,
        };
        // The object that the repeated commit finds is its own: the condition speaks of others.
        var condition = new ObjectCondition { NoneMatch = [ObjectCondition.Any] };
        for (var i = 0; i < 2; i++)
        {
            Assert.IsType<ObjectStored>((await FileCommit.RunAsync(shards, cluster[0].Files, target, body,
                isSmall ? [] : [stat.Blocks[0].Address], condition)).Message);
            await cluster[0].AskAsync<ObjectStat>(new StatObject("docs", "other"));
        }
    }

    [Theory]
    [InlineData(10)]
    [InlineData(3 * FilesLimits.BlockBytes)]
    public async Task Who_reads_an_object_while_it_is_replaced_or_deleted_reads_it_to_the_end(int size)
    {
        var chain = new ChainProbe();
        await using var cluster = new TestCluster(3, chain: chain);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        var data = Bytes(size);
        await cluster[0].UploadAsync("docs", "k", data);
        var first = await cluster[1].AskAsync<ObjectInfo>(new HeadObject("docs", "k"));
        await cluster[0].UploadAsync("docs", "k", [1]);
        var second = await cluster[1].AskAsync<ObjectInfo>(new HeadObject("docs", "k"));
        await cluster[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "k"));
        Assert.Equal(FilesError.NoSuchKey,
            (await cluster[1].AskAsync<FilesFailed>(new HeadObject("docs", "k"))).Error);
        var last = first.BlockCount - 1;
        var read = await cluster[1].AskAsync<BlockRead>(new ReadBlock(first, last));
        Assert.Equal(data[(int)(last * FilesLimits.BlockBytes)..], read.Plaintext.ToArray());
        Assert.Equal([1], (await cluster[1].AskAsync<BlockRead>(new ReadBlock(second, 0))).Plaintext.ToArray());
    }

    /// <summary>On every node that is up, once its shards have caught up with the others and it has looked through its
    /// store: a block may come to a replica when it was deleted already.</summary>
    static async Task BlobsAre(TestCluster cluster, int count)
    {
        for (var i = 0; i < 3; i++)
        {
            if (!cluster[i].IsUp)
                continue;
            await cluster[i].AskAsync<GarbageCollected>(new CollectGarbage(IsDryRun: true));
            cluster[i].Shards.Tell(SweepSoon.Instance, ActorRefs.NoSender);
            await cluster[i].Blobs.WaitForCountAsync(count, Patience);
        }
    }

    static byte[] Bytes(int count) => RandomNumberGenerator.GetBytes(count);
}
