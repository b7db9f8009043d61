using System.Security.Cryptography;
using System.Threading.Channels;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Versions, locks, lifecycles, events and named keys over real shards.</summary>
public sealed class VersionTests
{
    static readonly Instant Later = IsoTime.Read("2999-01-01")!.Value;

    [Fact]
    public async Task Writers_at_all_nodes_lose_no_version_and_a_lock_holds_at_each_until_all_expires()
    {
        await using var cluster = new TestCluster(3);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs") { HasLock = true });
        var large = await cluster[0].UploadAsync("docs", "k", new byte[FilesLimits.BlockBytes + 1]);
        var stored = await Task.WhenAll(
            Enumerable.Range(0, 9).Select(i => cluster[i % 3].UploadAsync("docs", "k", [(byte)i])));
        await cluster[1].AskAsync<ObjectInfo>(new SetLegalHold("docs", "k", large.Version, true));
        var marker = (await cluster[2].AskAsync<ObjectDeleted>(new DeleteObject("docs", "k"))).Marker;
        await cluster[0].StopAsync();
        cluster[0].Start();

        var versions = await VersionsAsync(cluster[0]);
        Assert.Equal((marker, large.Version), (versions[0], versions[^1]));
        Assert.Equal(stored.Select(info => info.Version).Order(), versions[1..^1].Order());
        Assert.Equal(versions, await VersionsAsync(cluster[1]));
        Assert.Equal(marker, (await cluster[0].AskAsync<FilesFailed>(new HeadObject("docs", "k"))).Marker);
        var delete = new DeleteObject("docs", "k") { Version = large.Version, Bypasses = true };
        Assert.Equal(FilesError.Locked, (await cluster[0].AskAsync<FilesFailed>(delete)).Error);

        await cluster[1].AskAsync<UploadBegun>(new BeginUpload("docs", "parts", "", FilesLimits.NoNotes, true));
        await cluster[1].AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Lifecycle, """
            <LifecycleConfiguration><Rule><Status>Enabled</Status>
            <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
            <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>
            <AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation>
            </AbortIncompleteMultipartUpload></Rule></LifecycleConfiguration>
            """));
        var expire = new ExpireObjects { At = Later };
        Assert.Equal(new ObjectsExpired(0, 0), await cluster[1].AskAsync<ObjectsExpired>(new ExpireObjects()));
        Assert.Equal(new ObjectsExpired(9, 1), await cluster[1].AskAsync<ObjectsExpired>(expire));
        await cluster[2].AskAsync<ObjectInfo>(new SetLegalHold("docs", "k", large.Version, false));
        await cluster[2].AskAsync<ObjectsExpired>(expire);
        await cluster[0].AskAsync<BucketDeleted>(new DeleteBucket("docs"));
        Assert.Equal(default, (await cluster[0].AskAsync<GarbageCollected>(new CollectGarbage(false))).Left);
    }

    [Fact]
    public async Task An_event_that_no_queue_took_outlives_its_node()
    {
        var calls = Channel.CreateUnbounded<Call>();
        await using var cluster = new TestCluster(1);
        var node = cluster[0];
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        await node.AskAsync<BucketSet>(new SetBucket("docs", BucketSetting.Events, $"""
            <{Notifications.Root}><QueueConfiguration><Queue>arn:aws:sqs:us-east-1:1:jobs</Queue>
            <Event>s3:ObjectCreated:*</Event></QueueConfiguration></{Notifications.Root}>
            """));
        await node.UploadAsync("docs", "k", [1]);
        await node.StopAsync();
        node.Services = NodeProps.Of(() => new Queues(calls.Writer));
        node.Start();
        var call = await calls.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal("jobs", Input.Parse(call.Input).Text("QueueUrl"));
        Assert.Contains("ObjectCreated:Put", Input.Parse(call.Input).Text("MessageBody"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_object_under_a_named_key_does_not_open_without_its_data_key()
    {
        await using var cluster = new TestCluster(1);
        var (node, key) = (cluster[0], new DataKey(RandomNumberGenerator.GetBytes(32)));
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        var begin = new BeginUpload("docs", "k", "", new Dictionary<string, string> { [ObjectKey.NamedNote] = "a b " });
        var id = (await node.AskAsync<UploadBegun>(begin with { DataKey = key })).UploadId;
        await node.AskAsync<BlockStored>(new StoreBlock(id, 0, new byte[] { 7 }));
        var info = (await node.AskAsync<ObjectStored>(new CompleteUpload(id, new byte[16], 1))).Info;
        await node.AskAsync<FilesFailed>(new ReadBlock(info, 0));
        var read = await node.AskAsync<BlockRead>(new ReadBlock(info with { DataKey = key }, 0));
        Assert.Equal([7], read.Plaintext.ToArray());
        id = (await node.AskAsync<UploadBegun>(begin with { Multipart = true })).UploadId;
        await node.AskAsync<FilesFailed>(new BeginPart(id, 1));
    }

    static async Task<string?[]> VersionsAsync(TestNode node)
        => [.. (await node.AskAsync<VersionList>(new ListVersions(new ListObjects("docs", "", "", "", 1000), "")))
            .Page.Items.Select(item => item.Version)];

    sealed class Queues : ReceiveActor
    {
        public Queues(ChannelWriter<Call> calls) => Receive<MakeCall>(made =>
        {
            calls.TryWrite(made.Call);
            Sender.Tell(new CallAnswered(Answer.Of([])));
        });
    }
}
