using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Which uploads count against the limits of the files actor. Its shards take everything at once.</summary>
public sealed class UploadPlacesTests : IAsyncDisposable
{
    static readonly byte[] EmptyMd5 = MD5.HashData([]);

    readonly ActorSystem _system = NodeSystem.Create(
        "places", new EventStoresSetup(new MemoryJournal(), new MemorySnapshots()));

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact]
    [Trait("speed", "slow")]
    public async Task Ten_thousand_uploads_in_a_row_hold_no_place()
    {
        var files = Start();
        for (var i = 0; i < 10_000; i++)
        {
            var begun = await AskAsync<UploadBegun>(files, Begin($"{i}"));
            if (i % 5 == 1)
                await AskAsync<UploadAborted>(files, new AbortUpload(begun.UploadId));
            else
                await AskAsync<ObjectStored>(files, new CompleteUpload(begun.UploadId, EmptyMd5, 0));
        }
    }

    [Fact]
    public async Task Open_uploads_have_a_limit_and_each_that_ends_makes_room_for_one()
    {
        var files = Start();
        var open = new Queue<Bytes32>();
        for (var i = 0; i < FilesManager.UploadsMax; i++)
            open.Enqueue((await AskAsync<UploadBegun>(files, Begin($"{i}"))).UploadId);
        Assert.Equal(FilesError.Busy, (await AskAsync<FilesFailed>(files, Begin("more"))).Error);
        await AskAsync<ObjectStored>(files, new CompleteUpload(open.Dequeue(), EmptyMd5, 0));
        await AskAsync<UploadBegun>(files, Begin("more"));
        Assert.Equal(FilesError.Busy, (await AskAsync<FilesFailed>(files, Begin("more"))).Error);
        await AskAsync<UploadAborted>(files, new AbortUpload(open.Dequeue()));
        await AskAsync<UploadBegun>(files, Begin("more"));
    }

    [Fact]
    public async Task An_upload_that_nobody_speaks_of_makes_room()
    {
        var files = Start(settings => settings with { UploadIdle = TimeSpan.FromMilliseconds(20) });
        for (var i = 0; i < 2 * FilesManager.UploadsMax; i++)
        {
            // The limit is met where the first ones are not yet dropped; then it takes a few more questions.
            while (await files.Ask<object>(Begin($"{i}"), TimeSpan.FromSeconds(30)) is not UploadBegun)
                await Task.Yield();
        }
    }

    [Fact]
    public async Task A_repeated_completion_gets_the_same_answer()
    {
        var files = Start();
        var id = (await AskAsync<UploadBegun>(files, Begin("k"))).UploadId;
        await AskAsync<BlockStored>(files, new StoreBlock(id, 0, new byte[] { 7 }));
        var complete = new CompleteUpload(id, MD5.HashData([7]), 1);
        var stored = await AskAsync<ObjectStored>(files, complete);
        Assert.Equal(stored, await AskAsync<ObjectStored>(files, complete));
        Assert.Equal(FilesError.NoSuchUpload,
            (await AskAsync<FilesFailed>(files, new StoreBlock(id, 1, new byte[] { 7 }))).Error);
    }

    [Fact]
    public void So_many_answers_are_remembered_and_the_oldest_is_forgotten_first()
    {
        var finished = new FinishedUploads();
        for (var i = 0; i <= FinishedUploads.Max; i++)
            finished.Add(Id(i), i);
        Assert.Equal(FinishedUploads.Max, finished.Count);
        Assert.Null(finished.Find(Id(0)));
        Assert.Equal(1, finished.Find(Id(1)));
        Assert.Equal(FinishedUploads.Max, finished.Find(Id(FinishedUploads.Max)));
    }

    IActorRef Start(Func<FilesSettings, FilesSettings>? change = null)
    {
        var settings = new FilesSettings
        {
            Shards = _system.ActorOf(NodeProps.Of(() => new WillingShards("docs")), "shards"),
            Placement = new ShardPlacement(Vocabulary.App, 2),
            ClusterKey = new byte[32],
            RandomBytes = RandomNumberGenerator.GetBytes,
        };
        return _system.ActorOf(FilesManager.Props(change?.Invoke(settings) ?? settings), "files");
    }

    static BeginUpload Begin(string key) => new("docs", key, "", new Dictionary<string, string>());

    static Bytes32 Id(int number) => new(SHA256.HashData(BitConverter.GetBytes(number)));

    static async Task<T> AskAsync<T>(IActorRef files, object question)
        => Assert.IsType<T>(await files.Ask<object>(question, Hang.Limit));

    /// <summary>Shards that hold one bucket and say yes to every write.</summary>
    sealed class WillingShards : ReceiveActor
    {
        public WillingShards(string bucket)
        {
            var content = AtomContent.ChosenVertex(Vocabulary.App, Vocabulary.BucketAddress(bucket), 0,
                Vocabulary.Bucket, new BucketBody(bucket).ToArray());
            var listing = new AtomsChanged(0, [new AtomFact(0, content, Alive: true, Value.OfI64(1))], null);
            Receive<SubscribeAtoms>(message => message.Subscriber.Tell(listing with { Page = 0 }));
            Receive<SyncShards>(_ => Sender.Tell(new ShardsSynced()));
            Receive<StoreBlob>(message => Sender.Tell(new BlobKept(message.Hash)));
            Receive<WriteOps>(message => Sender.Tell(new Written(message.Shard, 1)));
        }
    }
}
