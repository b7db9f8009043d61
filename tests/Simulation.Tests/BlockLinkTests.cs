using Akka.Actor;
using Akka.Event;
using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Tests.Shared;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

/// <summary>Two peer networks, of which the second has dialled the first. Each answers a block with its hash.</summary>
public sealed class BlockLinkTests : IDisposable
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    readonly IActorRef[] _nets = new IActorRef[2];
    readonly PeerId[] _ids = new PeerId[2];
    readonly BlockLinkCounts[] _counts = [new(), new()];
    readonly bool[] _seesMember = [true, true], _trusts = [true, true];
    World _world = World.Create(1);

    /// <summary>Seed 237 breaks links unusually early.</summary>
    public static TheoryData<int> Seeds
        => [.. Enumerable.Range(1, Tier.Count(fast: 2, all: 10, soak: 500)).Union([237])];

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void The_first_block_opens_a_link_whoever_has_dialled_and_an_idle_link_closes(int from)
    {
        Start();
        Assert.Equal(0, _counts[from].Open);

        Open(from);
        Assert.True(Store(from));

        Assert.Equal((1, 1), (_counts[from].RequestsOnStreams, _counts[from].RequestsOnLinks));
        Assert.InRange(_counts[1 - from].ReceivedBytes, 1 << 20, 2 << 20);
        _world.Run((BlockLinkLimits.IdleTicksMax + 2) * Second);
        Assert.All(_counts, static counts => Assert.Equal(0, counts.Open));
        Assert.Equal(["idle"], _counts[from].Ends.Keys);
        Open(from);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_peer_that_is_no_member_at_either_end_gets_no_link(int doubter)
    {
        _seesMember[doubter] = false;
        Start();

        for (var i = 0; i < 3; i++)
        {
            Assert.True(Store(0));
            _world.Run(Second);
        }

        Assert.All(_counts, static counts => Assert.Equal((0, 0), (counts.Open, counts.ReceivedBytes)));
    }

    [Fact]
    public void A_peer_without_links_gets_its_blocks_on_streams_and_no_offer()
    {
        _world.Net.HasBlockLinks = static node => node.Index == 0;
        Start();

        Assert.True(Store(0) && Store(1) && Store(0));

        Assert.Equal((2, 0), (_counts[0].RequestsOnStreams, _counts[0].Ends.Count));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(0, false)]
    [InlineData(1, false)]
    public void A_revocation_at_either_end_stops_the_next_request_and_ends_even_a_quiet_link(int revoker, bool asks)
    {
        Start();
        Open(0);
        var served = 0;
        _world.On<RequestReceived>((_, _) => served++);

        _trusts[revoker] = false;

        Assert.False(asks && Store(0));
        _world.Run(1.1 * Second);
        Assert.Equal((0, 0, 0), (served, _counts[0].Open, _counts[1].Open));
    }

    [Fact]
    public void A_link_ends_with_its_peer_connection()
    {
        Start();
        Open(0);

        _world.After(TimeSpan.Zero, () => _nets[0].Tell(new DisconnectFrom(_ids[1], "test"), ActorRefs.Nobody));
        _world.Run(Second / 10);

        Assert.All(_counts, static counts => Assert.Equal(0, counts.Open));
    }

    [Fact]
    public void A_session_that_ends_during_an_offer_leaves_no_dead_letter()
    {
        Start();
        var (system, dead) = (_world.Nodes[0].System!, new List<object>());
        _world.Net.Partition([_world.Nodes[0]], [_world.Nodes[1]]);

        Assert.False(_world.Await(async () =>
        {
            system.EventStream.Subscribe(system.ActorOf(NodeProps.Of(() => new Collector(dead))), typeof(DeadLetter));
            var stored = StoreAsync(0, bytes: 100, 5 * Second);
            await system.Delay(Second);
            system.Stop(_nets[0]);
            return await stored;
        }, 2 * Second));
        _world.Run(Second);

        Assert.Empty(dead.OfType<RequestFailed>());
    }

    [Fact]
    public void Requests_on_a_silent_link_are_repeated_on_streams_and_new_links_become_rare()
    {
        Start();
        Open(0);
        _world.Net.OnBlockRecord = static (_, _) => [];

        Assert.True(Store(0, within: (BlockLinkLimits.SilentTicksMax + 2) * Second));
        Assert.Equal(1, _counts[0].RequestsOnLinks);

        for (var i = 0; i < 120; i++)
        {
            Assert.True(Store(0, bytes: 100, within: Second / 10));
            _world.Run(Second);
        }
        Assert.InRange(_counts[0].Ends.Values.Sum(), 4, 6);
    }

    [Fact]
    public void Keep_alives_that_fill_up_a_cut_record_do_not_keep_its_link()
    {
        Start();
        Open(0);
        _world.Net.OnBlockRecord = static (_, record) => record[..Math.Min(record.Length, 100)];

        Assert.True(Store(0, bytes: 100_000, within: (BlockLinkLimits.RecordTicksMax + 2) * Second));

        Assert.Equal([BlockLink.Silent], _counts[1].Ends.Keys);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Every_request_gets_its_own_answer_while_records_are_cut_repeated_and_altered(int seed)
    {
        _world.Dispose();
        _world = World.Create((ulong)seed);
        Start();
        // Faults could otherwise end each link of one side before it has carried a request.
        Assert.True(Store(0, bytes: 100) && Store(1, bytes: 100));
        _world.Run(Second / 10);
        Assert.All(_counts, static counts => Assert.Equal(0, counts.RequestsOnLinks));
        var random = _world.Stream("records");
        _world.Net.OnBlockRecord = (_, record) => random.Below(60) switch
        {
            0 => record[..random.Below(record.Length)],
            1 => [.. record, .. record],
            2 => [.. record[..^1], (byte)~record[^1]],
            _ => record,
        };

        for (var round = 0; round < 20; round++)
        {
            Assert.DoesNotContain(false, _world.Await(() => Task.WhenAll(Enumerable.Range(0, 4).Select(
                i => StoreAsync(i % 2, 1 + random.Below(600_000), 14 * Second))), 15 * Second));
            _world.Run(2 * Second);
        }

        Assert.Contains(_counts, static counts => counts.Ends.ContainsKey(BlockLinkReader.Forged));
        Assert.All(_counts, static counts => Assert.NotEqual(0, counts.RequestsOnLinks));
    }

    [Fact]
    public void A_thin_line_keeps_its_link_and_does_not_carry_requests_that_were_given_up()
    {
        Start();
        Open(0);
        _world.Net.Default = Link.Lan with { BytesPerSecond = 250_000 };

        Assert.DoesNotContain(true, _world.Await(() => Task.WhenAll(
            Enumerable.Range(0, 16).Select(_ => StoreAsync(0, 1 << 20, 2 * Second))), 3 * Second));
        Assert.True(Store(0, within: 20 * Second));

        Assert.Empty(_counts[0].Ends);
        Assert.InRange(_counts[0].SentBytes, 1 << 20, 5 << 20);
    }

    void Start()
    {
        _world.AddNodes(2, context =>
        {
            var index = context.Node.Index;
            var identity = new NodeIdentity($"n{index}", new byte[32], Hashes.Sha256([(byte)index]));
            var settings = new NetSettings
            {
                Bootstrap = index == 0 ? [] : [SimNetwork.AddressOf(_world.Nodes[0])],
                Allows = (_, _) => _trusts[index],
                BlockLinks = new(_ => _seesMember[index], context.RandomBytes, _counts[index]),
            };
            _ids[index] = identity.PeerId;
            _nets[index] = context.System.ActorOf(
                PeerManager.Props(settings, context.Transport(identity.PeerId), identity), "net");
            _nets[index].Tell(
                PeerProtocols.Replication.ServedBy(context.System.ActorOf(NodeProps.Of(() => new Hasher()))));
        });
        _world.Run(Second);
    }

    void Open(int from)
    {
        Assert.True(Store(from, bytes: 100));
        _world.Run(Second / 10);
        Assert.All(_counts, static counts => Assert.Equal(1, counts.Open));
    }

    bool Store(int from, int bytes = 1 << 20, TimeSpan? within = null)
        => _world.Await(() => StoreAsync(from, bytes, within ?? Second), 30 * Second);

    async Task<bool> StoreAsync(int from, int bytes, TimeSpan within)
    {
        var put = new PutBlob(default, _world.Stream("blocks").Bytes(bytes));
        var request = PeerProtocols.Replication.Request(_ids[1 - from], put, within) with { MovesBlocks = true };
        if (await _nets[from].Ask<object>(request, within + Second) is not ResponseReceived response)
            return false;
        Assert.Equal(Hashes.Sha256(put.ToArray()).ToArray(), response.Payload.ToArray());
        return true;
    }

    sealed class Collector : ReceiveActor
    {
        public Collector(List<object> dead) => Receive<DeadLetter>(letter => dead.Add(letter.Message));
    }

    sealed class Hasher : ReceiveActor
    {
        public Hasher() => Receive<RequestReceived>(
            request => Sender.Tell(new SendResponse(Hashes.Sha256(request.Payload.Span).ToArray())));
    }
}
