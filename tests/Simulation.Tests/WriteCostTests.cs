using System.Security.Cryptography;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Ports;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>Counts what uploads cost three whole nodes, and cuts their power at each sync.</summary>
public sealed class WriteCostTests : IDisposable
{
    const string Bucket = "costs";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60), Moment = TimeSpan.FromMilliseconds(100);

    readonly World _world = World.Create(1);
    readonly List<(string Kind, object Way)> _requests = [];

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData(ChainLevel.Safety)]
    [InlineData(ChainLevel.Safety - 1)]
    public void A_small_object_takes_one_append_and_one_sync_per_member_whatever_the_chains_level(int level)
    {
        Start(level);
        var (counts, synced) = (new List<(int Syncs, int Appends, int Reads)>(), 0);
        OnSync(_ => synced++);
        for (var i = 0; i < 10; i++)
        {
            _requests.Clear();
            synced = 0;
            Assert.IsType<SmallObjectPut>(Ask(0, Put($"{i}")));
            _world.Run(Moment);
            Assert.Equal(0, CountOf(nameof(PutBlob)));
            counts.Add((synced, CountOf(nameof(FencedAppend)), CountOf(nameof(GetReplicaState))));
        }
        // The chain's own work adds to some of the uploads, and an append that overtakes its blob is repeated.
        Assert.Equal((3, 2, 2), counts.Min());
    }

    [Fact]
    public void Without_block_links_the_blocks_of_a_large_object_reuse_their_streams()
    {
        _world.Net.HasBlockLinks = static _ => false;
        Start(ChainLevel.Safety);
        Assert.NotNull(_world.Await(() => SimUpload.StoreAsync(
            ActorsOf(0).Files, Bucket, "large", new byte[8 << 20], Patience), Patience));
        _world.Run(Moment);

        Assert.Equal(16, CountOf(nameof(PutBlob)));
        Assert.InRange(_requests.Where(one => one.Kind == nameof(PutBlob)).Distinct().Count(), 2, 6);
    }

    [Fact]
    public void After_a_power_loss_at_any_sync_an_object_is_whole_and_an_acknowledged_one_is_on_a_majority()
    {
        Start(ChainLevel.Safety);
        var outcomes = new HashSet<bool>();
        for (var cut = 0; cut < 12; cut++)
        {
            var (left, share, isDue, isAcknowledged) = (cut / 3, cut % 3 * 0.51, false, false);
            var before = _world.Nodes.SelectMany(static node => node.Blobs.Hashes).ToList();
            OnSync(latency =>
            {
                if (left-- == 0)
                    _world.After(latency * share, () => isDue = true);
            });
            _world.BeforeMessage = (_, _, message) => isAcknowledged |= message.GetType().Name == "SmallPutEnded";
            _world.After(TimeSpan.Zero, () => ActorsOf(0).Files.Tell(Put($"{cut}"), Akka.Actor.ActorRefs.Nobody));
            Assert.True(_world.RunUntil(() => isDue, Patience));
            foreach (var node in _world.Nodes)
                node.Crash(CrashMode.LoseUnsynced);

            outcomes.Add(isAcknowledged);
            Assert.True(!isAcknowledged || _world.Nodes.Count(node => node.Blobs.Hashes.Except(before).Any()) >= 2);
            _world.Heal().Run(TimeSpan.FromSeconds(8));
            if (Ask(1, new HeadObject(Bucket, $"{cut}")) is ObjectInfo info)
                Assert.IsType<BlockRead>(Ask(1, new ReadBlock(info, 0)));
            else
                Assert.False(isAcknowledged);
        }
        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public void Replicas_with_full_disks_stop_small_uploads_but_not_deletions()
    {
        Start(ChainLevel.Safety);
        _world.Nodes[1].Blobs.IsAtReserve = _world.Nodes[2].Blobs.IsAtReserve = true;
        Assert.IsType<SmallObjectPut>(Ask(0, Put("key")));
        Assert.Contains("a disk is full", Assert.IsType<FilesFailed>(Ask(0, Put("key"))).Message);
        Assert.IsType<ObjectDeleted>(Ask(0, new DeleteObject(Bucket, "key")));

        _world.Nodes[1].Blobs.IsAtReserve = _world.Nodes[2].Blobs.IsAtReserve = false;
        Assert.IsType<SmallObjectPut>(Ask(0, Put("key")));
        _world.Run(Moment);
        _requests.Clear();
        Assert.IsType<SmallObjectPut>(Ask(0, Put("key")));
        Assert.Equal(0, CountOf(nameof(PutBlob)));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1 << 20, true)]
    public void A_lagging_member_with_a_full_disk_can_delete_if_the_block_that_it_lacks_fits_into_the_reserve(
        long catchUpBytes, bool deletes)
    {
        Start(ChainLevel.Safety);
        _world.Nodes[2].Blobs.IsAtReserve = true;
        // A smaller blob would reach the member with the append.
        Assert.IsType<SmallObjectPut>(Ask(0, Put("last", SmallBlob.BytesMax + 1)));
        _world.Nodes[0].Blobs.IsAtReserve = _world.Nodes[1].Blobs.IsAtReserve = true;
        foreach (var node in _world.Nodes)
            node.Blobs.CatchUpBytes = catchUpBytes;

        Assert.Equal(deletes, Ask(2, new DeleteObject(Bucket, "last")) is ObjectDeleted);
        Assert.IsType<FilesFailed>(Ask(0, Put("more")));
    }

    static PutSmallObject Put(string key, int bytes = 4096) => new(
        new BeginUpload(Bucket, key, "", FilesLimits.NoNotes), new byte[bytes], MD5.HashData(new byte[bytes]),
        FilesLimits.NoNotes);

    void Start(int level)
    {
        HouseNetwork.Build(_world, 3, HouseSettings.Devnet with { Level = level, Dials = 2 });
        _world.Run(TimeSpan.FromSeconds(12));
        Assert.IsNotType<FilesFailed>(Ask(0, new CreateBucket(Bucket)));
        _world.Run(Moment);
        _world.On<InboundRequest>(
            (_, one) => Note(one.Protocol.Id == ReplicationLimits.ProtocolId, one.Payload, one.Call));
        _world.On<BlockLinkReceived>(
            (_, one) => Note(one.Message.Kind == BlockKind.Request, one.Message.Payload, one.Link));

        void Note(bool isRequest, ReadOnlyMemory<byte> payload, object way)
        {
            if (isRequest && HgRequest.TryRead(payload, out var read))
                _requests.Add((read!.GetType().Name, way));
        }
    }

    void OnSync(Action<TimeSpan> seen)
    {
        foreach (var node in _world.Nodes)
            node.Disk.OnSync = seen;
    }

    int CountOf(string kind) => _requests.Count(request => request.Kind == kind);

    NodeActors ActorsOf(int node) => ((HouseView)_world.Nodes[node].View!).Actors;

    object Ask(int node, object request)
        => _world.Await(() => ActorsOf(node).Files.Ask<object>(request, Patience), Patience);
}
