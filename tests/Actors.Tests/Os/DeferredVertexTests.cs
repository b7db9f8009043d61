using Akka.Actor;
using Akka.TestKit;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Os;

/// <summary>The upload of a part. One probe plays both the only shard and the multipart store.</summary>
public sealed class DeferredVertexTests : VirtualTest
{
    static readonly byte[] Block = new byte[FilesLimits.BlockBytes];
    static readonly ShardPlacement Placement = new(Vocabulary.App, 0);

    readonly TestProbe _store;

    public DeferredVertexTests() => _store = CreateTestProbe();

    [Fact]
    public void The_vertices_are_written_together_before_the_upload_completes()
    {
        Complete(Upload(3), 3);
        Assert.Equal(3, Next<WriteOps>().Ops.Count);
        ExpectQuiet(_store, TimeSpan.FromSeconds(1));
        _store.Reply(new Written(0, 1));
        Assert.Equal(3, Next<KeepPart>().Blocks.Count);
    }

    [Fact]
    public void A_failed_write_during_a_pause_fails_the_upload()
    {
        var upload = Upload(1);
        Run(DeferredVertices.WaitMax);
        Next<WriteOps>();
        _store.Reply(new ShardFailed(ShardFault.NoQuorum, "no majority"));
        Run(TimeSpan.FromSeconds(1));
        upload.Tell(new StoreBlock(default, 1, Block), TestActor);
        Assert.Equal(FilesError.NoQuorum, Expect<FilesFailed>().Error);
        Complete(upload, 1);
        Assert.Equal(FilesError.NoQuorum, Expect<FilesFailed>().Error);
        ExpectQuiet(_store, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void An_aborted_upload_writes_its_vertices_for_the_garbage_collector()
    {
        Upload(2).Tell(new AbortUpload(default), TestActor);
        Assert.Equal(2, Next<WriteOps>().Ops.Count);
    }

    [Fact]
    public void Under_a_quota_each_vertex_is_written_at_once()
    {
        Store(Upload(0, quota: 1 << 30), 0);
        Assert.Single(Next<WriteOps>().Ops);
    }

    [Fact]
    public void A_blob_that_may_have_been_swept_is_not_referenced()
    {
        var vertices = new DeferredVertices(new ShardClient(_store.Ref, Placement));
        vertices.Add(FileAtoms.Block(default, 0, 1, new SealedBlock(default, new byte[17], 0)), new Instant(0));
        vertices.Flush(new Instant(0) + BlobSweeper.UnnamedMax);
        Assert.Equal(FilesError.Busy, vertices.Failure?.Error);
        ExpectQuiet(_store, TimeSpan.FromMinutes(1));
    }

    IActorRef Upload(int blocks, long? quota = null)
    {
        var upload = Sys.ActorOf(UploadActor.Props(new FilesSettings
        {
            Shards = _store.Ref,
            Placement = Placement,
            ClusterKey = new byte[32],
            RandomBytes = static count => new byte[count],
            Quota = new FilesQuota(quota),
        }, default, default, new byte[32], 1, new UploadGoal.Part(default, 1, _store.Ref)));
        for (var number = 0u; number < blocks; number++)
        {
            Store(upload, number);
            Expect<BlockStored>();
        }
        return upload;
    }

    void Store(IActorRef upload, uint number)
    {
        upload.Tell(new StoreBlock(default, number, Block) { MayDeferVertex = true }, TestActor);
        _store.Reply(new BlobKept(Next<StoreBlob>().Hash));
    }

    void Complete(IActorRef upload, uint blocks)
        => upload.Tell(new CompletePart(default, new byte[16], blocks * FilesLimits.BlockBytes), TestActor);

    T Next<T>() => Awaiting(_store, TimeSpan.FromSeconds(1)).ExpectMsg<T>(TimeSpan.Zero);
}
