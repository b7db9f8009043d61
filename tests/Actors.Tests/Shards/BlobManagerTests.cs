using System.Security.Cryptography;
using Akka.Actor;
using Akka.TestKit;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>A keeper of three replicas; the other two are played by the test.</summary>
public sealed class BlobManagerTests : VirtualTest
{
    static readonly byte[] Data = [1, 2, 3];
    static readonly Bytes32 Hash = new(SHA256.HashData(Data));
    static readonly Bytes32[] Members = [.. Enumerable.Range(1, 3).Select(i
        => new OpSigner(Enumerable.Repeat((byte)i, 32).ToArray()).PublicKey)];

    readonly MemoryBlobs _blobs = new();
    readonly TestProbe _net;
    readonly IActorRef _keeper;

    public BlobManagerTests()
    {
        _net = CreateTestProbe();
        _keeper = Sys.ActorOf(BlobManager.Props(new ShardSettings
        {
            Signer = new OpSigner(Enumerable.Repeat((byte)1, 32).ToArray()),
            Blobs = _blobs,
            Leases = new MemoryPlacement((_, _) => { }),
            Net = _net.Ref,
            Members = Members,
        }));
    }

    [Fact]
    public void A_busy_replica_is_asked_again_until_a_majority_has_the_block()
    {
        _keeper.Tell(new StoreBlob(Hash, Data), TestActor);
        for (var i = 0; i < 4; i++)
        {
            Answer(Members[1], new HgRefused(HgRefusal.Unavailable, "busy"));
            Answer(Members[2], null);
        }
        Answer(Members[1], new BlobStored());
        Expect<BlobKept>();
        // The other one is handed it with the batch that names it.
        ExpectQuiet(_net, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void A_guest_does_not_count_its_own_copy()
    {
        _keeper.Tell(new SetMembers([Members[1], Members[2]], [Members[0]], []), TestActor);
        _keeper.Tell(new StoreBlob(Hash, Data), TestActor);
        Answer(Members[1], new BlobStored());
        Answer(Members[2], new HgRefused(HgRefusal.DiskFull, ""));
        Assert.Equal(ShardFault.NoQuorum, Expect<ShardFailed>().Fault);
    }

    [Fact]
    public void Without_a_majority_the_deadline_ends_it()
    {
        var start = Sys.Scheduler.MonotonicClock;
        _net.SetAutoPilot(new DelegateAutoPilot((sender, message) =>
        {
            sender.Tell(new RequestFailed(((SendRequest)message).To, "not connected"), _net.Ref);
            return AutoPilot.KeepRunning;
        }));
        _keeper.Tell(new StoreBlob(Hash, Data), TestActor);
        Assert.Equal(ShardFault.NoQuorum, Expect<ShardFailed>(TimeSpan.FromMinutes(1)).Fault);
        Assert.InRange((Sys.Scheduler.MonotonicClock - start).TotalSeconds, 12, 14);
    }

    [Fact]
    public void A_replica_that_refuses_a_block_for_good_is_not_asked_again()
    {
        _keeper.Tell(new StoreBlob(Hash, Data), TestActor);
        Answer(Members[1], new HgRefused(HgRefusal.DiskFull, ""));
        Answer(Members[2], new HgRefused(HgRefusal.DiskFull, ""));
        Expect<ShardFailed>();
        ExpectQuiet(_net, TimeSpan.FromMinutes(1));
    }

    /// <summary>The batch that names a block may overtake it, and the replica then says that it lacks it.</summary>
    [Fact]
    public void A_block_on_its_way_is_not_sent_a_second_time()
    {
        _keeper.Tell(new StoreBlob(Hash, Data), TestActor);
        Answer(Members[1], new BlobStored());
        Expect<BlobKept>();
        _keeper.Tell(new PushBlobs([Hash], Members[2]), TestActor);
        Answer(Members[2], new BlobStored());
        Assert.True(Expect<BlobsPushed>().All);
        _keeper.Tell(new PushBlobs([Hash], Members[1]), TestActor);
        Assert.True(Expect<BlobsPushed>().All);
        // It still lacks the block, so it has lost it.
        _keeper.Tell(new PushBlobs([Hash], Members[1]), TestActor);
        Answer(Members[1], new BlobStored());
        Assert.True(Expect<BlobsPushed>().All);
    }

    [Fact]
    public void The_memory_of_a_block_is_shared_until_the_last_replica_has_it()
    {
        var lent = LentBytes.Take();
        Data.CopyTo(lent.Memory);
        _keeper.Tell(new StoreBlob(Hash, lent.Memory[..Data.Length]) { Lent = lent }, TestActor);
        Answer(Members[1], new BlobStored());
        Expect<BlobKept>();
        // Who had it stored has done with it.
        lent.GiveBack();
        Assert.Equal(Data, lent.Memory[..Data.Length].ToArray());
        Answer(Members[2], new BlobStored());
        ExpectQuiet(_net, TimeSpan.FromSeconds(1));
        Assert.Throws<InvariantBrokenException>(() => lent.Memory);
    }

    [Fact]
    public void The_memory_that_a_replica_sent_is_given_back_when_it_is_stored()
    {
        var lent = LentBytes.Take();
        Data.CopyTo(lent.Memory);
        _keeper.Tell(new RemoteRequest(Members[1], new PutBlob(Hash, lent.Memory[..Data.Length])) { Lent = lent },
            TestActor);
        Expect<SendResponse>();
        Assert.Throws<InvariantBrokenException>(() => lent.Memory);
        _keeper.Tell(new ReadBlob(Hash), TestActor);
        Assert.Equal(Data, Expect<BlobBytes>().Data.ToArray());
        var into = new byte[Data.Length];
        _keeper.Tell(new ReadBlob(Hash) { Into = into }, TestActor);
        Assert.True(Expect<BlobBytes>().Data.Equals(into));
        Assert.Equal(Data, into);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_block_is_stored_only_if_it_matches_its_chunk_root(bool matches)
    {
        var root = BlobTrees.Hash(matches ? Data : [1, 2, 4]).Root;
        _keeper.Tell(new RemoteRequest(Members[1], new PutBlob(Hash, Data) { ChunkRoot = root }), TestActor);
        Assert.True(HgReply.TryRead(Expect<SendResponse>().Payload, out var reply));
        Assert.Equal<HgReply?>(matches ? new BlobStored() : new HgRefused(HgRefusal.BadBlob, ""), reply);
        Assert.Equal(matches ? 1 : 0, _blobs.Count);
    }

    /// <summary>Answers the next request, which must be to this member; null is no answer.</summary>
    void Answer(Bytes32 member, HgReply? reply)
    {
        var peer = PeerId.FromEd25519(member.ToArray());
        Assert.Equal(peer, Awaiting(_net).ExpectMsg<SendRequest>(TimeSpan.Zero).To);
        _net.Reply(reply is null
            ? new RequestFailed(peer, "not connected")
            : new ResponseReceived(peer, reply.Encode()));
    }
}
