using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Three keepers in virtual time, 400 ms apart. The test plays their shards.</summary>
public sealed class BlobRepairTests : VirtualTest
{
    static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(800), Minute = TimeSpan.FromMinutes(1);
    static readonly OpSigner[] Signers =
        [.. Enumerable.Range(1, 3).Select(i => new OpSigner(Enumerable.Repeat((byte)i, 32).ToArray()))];
    static readonly Bytes32[] Keys = [.. Signers.Select(signer => signer.PublicKey)];

    readonly MemoryBlobs[] _disks = [new(), new(), new()];
    readonly IActorRef?[] _nodes = new IActorRef?[3];
    readonly IReadOnlyList<Bytes32>[] _unheld = [[], [], []];
    IReadOnlyList<Bytes32> _replaced = [];
    AtomMap _atoms = AtomMap.Empty();
    BlobStanding _standing = BlobStanding.Held;
    ScrubSettings _scrub = new() { IsEnabled = false };

    [Theory]
    [InlineData(600, 100, 2)]
    [InlineData(15, 1 << 20, 5)]
    public void Blocks_are_fetched_many_at_a_time(int count, int size, int roundTrips)
    {
        Start(0, 1);
        var hashes = Store(count, size, 1);
        var began = Sys.Scheduler.MonotonicClock;
        Assert.True(Ask<BlobsFetched>(0, new FetchBlobs(hashes, Keys[1])).All);
        Assert.Equal(count, _disks[0].Count);
        Assert.Equal(roundTrips, (int)((Sys.Scheduler.MonotonicClock - began) / RoundTrip));
        Assert.Equal(0, Ask<BlockHealth>(0, new GetBlockHealth()).Repaired);
    }

    [Fact]
    public void A_copy_from_a_silent_peer_passes_over_nothing()
    {
        Start(0, 2);
        Assert.False(Ask<BlobsFetched>(0, new FetchBlobs(Store(3, 100, 1), Keys[1])).All);
    }

    [Fact]
    public void An_unreachable_block_is_not_lost_and_is_fetched_after_a_restart()
    {
        Start(0, 1);
        var hashes = Store(3, 100, 1, 2);
        _disks[1].Damage(hashes[0]);
        Assert.True(Ask<BlobsFetched>(0, new FetchBlobs(hashes, Keys[1])).All);
        Assert.Equal(new MissingBlockCount(1, 0), Count());
        Assert.Equal(new(0, 1), Ask<MissingBlockCount>(0, new CountMissingBlocks(Keys[..2])));
        Start(0);
        Assert.Equal(new MissingBlockCount(1, 0), Count());
        Start(2);
        Run(Minute);
        Assert.Equal((new MissingBlockCount(0, 0), 3), (Count(), _disks[0].Count));
        Assert.Equal(1, Ask<BlockHealth>(1, new GetBlockHealth()).Repaired);
    }

    [Fact]
    public void A_database_is_called_damaged_only_once_every_member_has_answered()
    {
        Start(0, 1);
        var hash = Store(1, 100)[0];
        Assert.Equal("DatabaseUnavailable", CodeOfRead());
        Start(2);
        Assert.Equal("DatabaseDamaged", CodeOfRead());
        foreach (var disk in _disks)
        {
            disk.IsUnreadable = true;
            Assert.Equal("DatabaseUnavailable", CodeOfRead());
            disk.IsUnreadable = false;
        }

        string CodeOfRead() => DatabaseException.Unreadable(
            "any words", ShardClient.FailureOf(Ask<ShardFailed>(0, new ReadBlob(hash))).Code).Code;
    }

    [Fact]
    public void A_lost_block_is_remembered_until_its_object_is_deleted()
    {
        Start(0, 1, 2);
        var hashes = Store(1, 100, 0);
        _disks[0].Damage(hashes[0]);
        Assert.Equal(hashes, Ask<BlobsChecked>(0, new CheckBlobs(hashes)).Lost);
        Run(Minute);
        Start(0);
        Run(Minute);
        Assert.Equal(new MissingBlockCount(0, 1), Count());
        _standing = BlobStanding.Gone;
        Run(Minute);
        Assert.Equal(new MissingBlockCount(0, 0), Count());
    }

    [Fact]
    public void A_block_that_no_member_has_stays_out_of_entries_after_a_restart_while_a_member_is_down()
    {
        Start(0, 1, 2);
        var hashes = Store(1, 100);
        Assert.Equal(hashes, Ask<BlobsChecked>(0, new CheckBlobs(hashes)).Lost);
        Run(Minute);
        _nodes[2] = null;
        for (var restarts = 0; restarts < 2; restarts++)
        {
            Start(0);
            Run(Minute);
            Assert.Equal(hashes, _unheld[0]);
        }

        Store(1, 100, 1);
        Run(Minute);
        Assert.Empty(_unheld[0]);
        Start(0);
        Assert.Empty(_unheld[0]);
    }

    [Fact]
    public void An_evicted_member_may_have_a_block_until_its_key_is_replaced()
    {
        Start(0, 1);
        _nodes[0]!.Tell(new SetMembers(Keys[..2], [Keys[2]], []), TestActor);
        var hashes = Store(1, 100, 2);
        Assert.Equal(hashes, Ask<BlobsChecked>(0, new CheckBlobs(hashes)).Missing);
        _replaced = [Keys[2]];
        Run(Minute);
        Assert.Equal(new MissingBlockCount(0, 1), Count());
    }

    [Fact]
    public void An_unreadable_block_is_served_from_another_member()
    {
        Start(0, 1, 2);
        var (hash, log) = (Store(1, 100, 0, 1)[0], CreateTestProbe());
        Sys.EventStream.Subscribe(log, typeof(Warning));
        _disks[0].IsUnreadable = true;
        Assert.Equal(100, Ask<BlobBytes>(0, new ReadBlob(hash)).Data.Length);
        Assert.Contains($"{hash} was unreadable on this node and was repaired",
            $"{Awaiting(log).ExpectMsg<Warning>(TimeSpan.Zero).Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_lasting_read_error_at_the_only_holder_does_not_make_a_block_lost()
    {
        Start(0, 1, 2);
        var hashes = Store(1, 100, 1);
        _disks[1].IsUnreadable = true;
        Assert.Equal(hashes, Ask<BlobsChecked>(0, new CheckBlobs(hashes)).Missing);
        Run(Minute);
        Assert.Equal(new MissingBlockCount(1, 0), Count());
        Assert.Equal(hashes, Ask<BlobsChecked>(1, new CheckBlobs(hashes)).Missing);
        _disks[1].IsUnreadable = false;
        Run(Minute);
        Assert.Equal((new MissingBlockCount(0, 0), 1), (Count(), _disks[0].Count));
    }

    [Fact]
    public void A_push_goes_on_past_a_block_that_the_sender_has_lost()
    {
        Start(0, 1, 2);
        var hashes = Store(3, 100, 1);
        _disks[1].Damage(hashes[0]);
        Assert.True(Ask<BlobsPushed>(1, new PushBlobs(hashes, Keys[0])).All);
        Assert.Empty(Ask<BlobsMissing>(0, new FindMissing(hashes)).Hashes);
        Assert.Equal((new MissingBlockCount(0, 1), 2), (Count(), _disks[0].Count));
    }

    [Fact]
    public void A_former_member_is_a_source_and_the_repair_is_logged()
    {
        Start(0, 1, 2);
        var (hash, log) = (Store(1, 100, 2)[0], CreateTestProbe());
        Sys.EventStream.Subscribe(log, typeof(Warning));
        _nodes[0]!.Tell(new SetMembers(Keys[..2], [], [Keys[2]]), TestActor);
        Ask<BlobBytes>(0, new ReadBlob(hash));
        Assert.Contains($"{hash} was missing on this node and was repaired",
            $"{Awaiting(log).ExpectMsg<Warning>(TimeSpan.Zero).Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_disk_delays_the_repair_but_not_the_read()
    {
        Start(0, 1, 2);
        _disks[0].IsFull = true;
        Assert.Equal(100, Ask<BlobBytes>(0, new ReadBlob(Store(1, 100, 1)[0])).Data.Length);
        Assert.Equal(new MissingBlockCount(1, 0), Count());
        _disks[0].IsFull = false;
        Run(Minute);
        Assert.Equal(1, _disks[0].Count);
    }

    [Fact]
    public void The_scrub_keeps_its_rate_and_completes_a_pass_across_restarts()
    {
        const int Blocks = 1200, PerSecond = 20;
        var hashes = Store(Blocks, 100, 0, 1, 2);
        Start(1, 2);
        _scrub = new ScrubSettings { BytesPerSecond = PerSecond * BlobScrubber.BlockCostMin };
        foreach (var hash in hashes[..5])
            _disks[0].Damage(hash);
        for (var life = 1; life <= 8; life++)
        {
            Start(0);
            Run(BlobScrubber.StartAfter + TimeSpan.FromSeconds(9.5));
            Assert.InRange(_disks[0].Reads, 1, life * 10 * PerSecond);
        }
        Assert.NotEqual(0, Ask<BlockHealth>(0, new GetBlockHealth()).Scrub.CompletedMs);
        Assert.InRange(_disks[0].Reads, Blocks, Blocks + 5 * PerSecond);
        Assert.Empty(Ask<BlobsChecked>(0, new CheckBlobs(hashes)).Repaired);

        _disks[0].Lose(hashes[9]);
        Run(_scrub.Interval + 2 * Minute);
        Assert.Equal(Blocks, _disks[0].Count);
    }

    [Fact]
    public void A_start_looks_for_a_sample_of_the_blocks_and_a_change_of_members_for_all()
    {
        const int Blocks = 5000;
        Store(Blocks, 100, 0);
        (_scrub, _disks[0].IsUnchanged) = (new ScrubSettings(), true);
        Start(0);
        Assert.InRange(_disks[0].Lookups, 1, 4096);
        Ask<ShardFailed>(0, new CountMissingBlocks());
        Run(TimeSpan.FromSeconds(1));
        Assert.Equal((new MissingBlockCount(0, 0), Blocks), (Count(), _disks[0].Lookups));
    }

    MissingBlockCount Count() => Ask<MissingBlockCount>(0, new CountMissingBlocks());

    T Ask<T>(int node, object question)
    {
        _nodes[node]!.Tell(question, TestActor);
        return Expect<T>(Minute);
    }

    void Start(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            if (_nodes[node] is { } old)
                Sys.Stop(old);
            _unheld[node] = [];
            _nodes[node] = Sys.ActorOf(NodeProps.Of(() => new Region(this, node)));
        }
        Run(TimeSpan.FromMilliseconds(1));
    }

    Bytes32[] Store(int count, int size, params int[] nodes) => [.. Enumerable.Range(0, count).Select(i =>
    {
        var data = new byte[size];
        BitConverter.TryWriteBytes(data, i);
        var hash = new Bytes32(SHA256.HashData(data));
        foreach (var node in nodes)
            _ = _disks[node].PutAsync(hash, data).AsTask();
        var id = new AtomId(Vocabulary.App, hash, 0);
        var body = new BlockBody(id, 0, (uint)size - BlockCipher.TagBytes, hash, 0);
        var atom = AtomContent.Addressed(AtomKind.Vertex, Vocabulary.App, Vocabulary.Block, body.ToArray(), [], 0);
        _atoms = _atoms.With([Op.Cover(new AddAtom(atom), 1, Keys[0])]);
        return hash;
    })];

    sealed class Region : ReceiveActor
    {
        public Region(BlobRepairTests test, int node)
        {
            var system = Context.System;
            var keeper = Context.ActorOf(BlobManager.Props(new ShardSettings
            {
                Signer = Signers[node],
                Blobs = test._disks[node],
                Leases = new MemoryPlacement((_, _) => { }),
                Net = Self,
                Members = Keys,
                ShardBits = 0,
                Scrub = test._scrub,
                ReplacedKeys = () => test._replaced,
            }));
            Receive<GetAtomMap>(_ => Sender.Tell(test._atoms));
            Receive<FindStandings>(find
                => Sender.Tell(new BlobStandings([.. find.Hashes.Select(_ => test._standing)], null)));
            Receive<BlobsUnheld>(message => test._unheld[node] = message.Hashes);
            Receive<SendRequest>(send => _ = CarryAsync(send).PipeTo(Sender));
            ReceiveAny(keeper.Forward);

            async Task<object> CarryAsync(SendRequest send)
            {
                await system.Delay(RoundTrip);
                var target = Array.FindIndex(Keys, key => PeerId.FromEd25519(key.ToArray()) == send.To);
                if (test._nodes[target] is not { } to
                    || !HgRequest.TryRead((byte[])[.. send.Payload.Span, .. send.Rest.Span], out var request))
                    return new RequestFailed(send.To, "not connected");
                var response = await to.Ask<SendResponse>(new RemoteRequest(Keys[node], request!), send.Deadline);
                return new ResponseReceived(send.To, response.Payload);
            }
        }
    }
}
