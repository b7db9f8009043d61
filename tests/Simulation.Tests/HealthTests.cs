using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Files;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Services;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>The health of whole nodes follows what they can really do.</summary>
public sealed class HealthTests : IDisposable
{
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    readonly World _world = World.Create(1);

    public HealthTests()
    {
        HouseNetwork.Build(
            _world, 3, HouseSettings.Devnet with { ShardBits = 2, AdminTurn = Minute / 120, HasServices = true });
        _world.Run(Minute / 3);
    }

    public void Dispose() => _world.Dispose();

    [Fact]
    public void A_partition_is_a_fault_in_the_minority_and_a_warning_in_the_majority()
    {
        Ask<CallAnswered>(View(0).Actors.Files,
            new MakeCall(Call.Of("sqs", "CreateQueue", new() { ["QueueName"] = "q" })));
        Assert.Empty(Feed(0).Status!.Health!.Issues);
        _world.At(_world.Now).Isolate(_world.Nodes[0]).For(Minute);
        _world.Run(Minute * 0.6);
        Assert.Superset(new HashSet<string> { "quorum", "services" }, Checks(0, areFaults: true));
        Assert.Empty(Checks(1, areFaults: true));
        Assert.Contains("quorum", Checks(1, areFaults: false));
        var vitals = Feed(1).Vitals;
        Assert.All(vitals.Shards, shard => Assert.Equal("warning", AdminViews.ShardOf(shard, vitals).Coverage));
        Until(() => Feed(0).Status!.Health!.Ready);
    }

    [Fact]
    public void A_lost_block_is_a_warning_and_stops_neither_a_split_nor_the_proofs()
    {
        var actors = View(0).Actors;
        Ask<BucketCreated>(actors.Files, new CreateBucket("docs"));
        _world.Await(() => SimUpload.StoreAsync(actors.Files, "docs", "victim", new byte[5000], Minute), Minute);
        _world.Run(Minute / 6);
        _world.Await(async () =>
        {
            foreach (var blobs in _world.Nodes.Select(node => node.Blobs))
            {
                for (var first = 0; first <= byte.MaxValue; first++)
                {
                    foreach (var blob in await blobs.ListAsync((byte)first))
                        await blobs.DeleteAsync(blob.Hash);
                }
            }
            return true;
        }, Minute);
        _world.Await(() => SimUpload.StoreAsync(actors.Files, "docs", "kept", new byte[100], Minute), Minute);
        Ask<ShardChange>(actors.Shards, new ChangeShards(true));
        Until(() => Feed(2).Vitals.Shards is { Count: 8 } shards && shards.Sum(shard => (long)shard.Bytes) == 116);
        var proved = Feed(2).Status!.ProofsAccepted;
        Until(() => Feed(2).Status!.ProofsAccepted > proved + 5);
        Assert.Empty(Checks(2, areFaults: true));
        Assert.Contains("blocks", Checks(2, areFaults: false));
        Assert.Equal(1, Feed(2).Vitals.Blocks.Lost);
        Assert.NotEqual(0, Feed(2).Vitals.Blocks.Scrub.CompletedMs);
        Ask<ObjectDeleted>(actors.Files, new DeleteObject("docs", "victim"));
        Until(() => !Checks(2, areFaults: false).Contains("blocks"));
    }

    void Until(Func<bool> holds)
    {
        _world.RunUntil(holds, 4 * Minute);
        Assert.True(holds(), string.Join('\n', _world.LogLines.TakeLast(20)));
    }

    void Ask<T>(Akka.Actor.IActorRef actor, object question)
        => Assert.IsType<T>(_world.Await(() => actor.Ask<object>(question, Minute), Minute));

    HouseView View(int node) => (HouseView)_world.Nodes[node].View!;

    AdminFeed Feed(int node) => View(node).Feed!;

    HashSet<string> Checks(int node, bool areFaults)
        => [.. Feed(node).Status!.Health!.Issues.Where(one => one.IsFault == areFaults).Select(one => one.Check)];
}
