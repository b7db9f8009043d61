using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Shards;

public sealed class FullDiskTests : VirtualTest
{
    static readonly byte[] Data = [1, 2, 3];

    readonly MemoryBlobs _blobs = new() { IsFull = true };
    readonly IActorRef _keeper;

    public FullDiskTests()
    {
        var signer = new OpSigner(new byte[32]);
        _keeper = Sys.ActorOf(BlobManager.Props(new ShardSettings
        {
            Signer = signer,
            Blobs = _blobs,
            Leases = new MemoryPlacement((_, _) => { }),
            Net = TestActor,
            Members = [signer.PublicKey],
        }));
        Sys.EventStream.Subscribe(TestActor, typeof(SubjectDegraded));
        Sys.EventStream.Subscribe(TestActor, typeof(SubjectRestored));
    }

    /// <summary>Else who spreads uploads by a node's health would never come back to it.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_whose_disk_refuses_a_blob_is_degraded_until_a_minute_without_refusal(bool isRemote)
    {
        Store(isRemote);
        Assert.Equal("the disk is full", Find<SubjectDegraded>().Reason);
        var refused = Sys.Scheduler.Now;
        Run(BlobManager.DiskFullFor / 2);
        Store(isRemote);
        Find<SubjectRestored>(TimeSpan.FromMinutes(2));
        Assert.Equal(BlobManager.DiskFullFor * 1.5, Sys.Scheduler.Now - refused);
    }

    void Store(bool isRemote)
    {
        var hash = new Bytes32(SHA256.HashData(Data));
        object request = isRemote
            ? new RemoteRequest(default, new PutBlob(hash, Data))
            : new StoreBlob(hash, Data);
        _keeper.Tell(request, TestActor);
    }
}
