using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Transport;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>How the blocks of three whole nodes use their links.</summary>
public sealed class BlockPathTests : IDisposable
{
    const string Bucket = "blocks";

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1), Patience = TimeSpan.FromSeconds(60);

    readonly World _world = World.Create(1);
    readonly List<(int Node, string Kind)> _onLinks = [];

    IActorRef Files => ((HouseView)_world.Nodes[0].View!).Actors.Files;

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData("frozen")]
    [InlineData("thin")]
    [InlineData("slow disk")]
    public void A_slow_or_frozen_member_delays_no_write_that_a_majority_can_take(string fault)
    {
        Start();
        Upload("first", 2);
        var (healthy, slow) = (Upload("healthy", 28), _world.Nodes[2]);
        Assert.Contains((2, nameof(PutBlob)), _onLinks);

        if (fault == "frozen") _world.At(_world.Now).Pause(slow);
        else if (fault == "thin") _world.Net.Set(_world.Nodes[0], slow, Link.Lan with { BytesPerSecond = 100_000 });
        else slow.Blobs.WriteDelay = 10 * Second;

        // More than a peer may be sent at once. A quorum read may try the slow member first, for 40 ms.
        Assert.InRange(Upload("degraded", 28), TimeSpan.Zero, (1.5 * healthy) + (Second / 10));
    }

    [Fact]
    public void A_member_that_was_down_catches_up_over_a_link()
    {
        Start();
        _world.Nodes[2].Crash(CrashMode.KeepJournal);
        Upload("missed", 12);
        _onLinks.Clear();

        _world.Heal();

        Assert.True(_world.RunUntil(() => _world.Nodes[2].Blobs.Hashes.Count() == 12, Patience));
        Assert.Contains(_onLinks, static one => one.Node < 2 && one.Kind == nameof(GetBlobs));
    }

    [Fact]
    public void A_member_without_links_gets_every_block()
    {
        _world.Net.HasBlockLinks = static node => node.Index < 2;
        Start();

        Upload("mixed", 4);

        Assert.True(_world.RunUntil(() => _world.Nodes.All(static node => node.Blobs.Hashes.Count() == 4), Second));
        Assert.Equal([(1, nameof(PutBlob))], _onLinks.Distinct());
    }

    void Start()
    {
        HouseNetwork.Build(_world, 3, HouseSettings.Devnet with { Dials = 2 });
        _world.Run(12 * Second);
        Assert.IsNotType<FilesFailed>(
            _world.Await(() => Files.Ask<object>(new CreateBucket(Bucket), Patience), Patience));
        _world.On<BlockLinkReceived>((node, received) =>
        {
            if (received.Message.Kind == BlockKind.Request && HgRequest.TryRead(received.Message.Payload, out var read))
                _onLinks.Add((node.Index, read!.GetType().Name));
        });
    }

    TimeSpan Upload(string key, int blocks)
    {
        var began = _world.Now;
        Assert.NotNull(
            _world.Await(() => SimUpload.StoreAsync(Files, Bucket, key, new byte[blocks << 20], Patience), Patience));
        return _world.Now - began;
    }
}
