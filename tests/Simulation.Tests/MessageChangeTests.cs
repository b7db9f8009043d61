using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class MessageChangeTests
{
    [Fact]
    public void A_reused_buffer_is_found()
    {
        var buffer = new byte[8];
        void Send(IActorRef receiver)
        {
            receiver.Tell(new Parcel(buffer.AsMemory(0, 4)));
            buffer[3]++;
        }

        Assert.Matches("MessageChangeTests.Parcel to /user/receiver changed after it was sent", FailureOf(Send));
        Assert.Null(FailureOf(Send, compares: false));
    }

    [Fact]
    public void A_collection_that_changes_between_two_sends_is_found()
    {
        var counts = new Dictionary<string, List<int>> { ["a"] = [1] };
        var parcel = new Parcel(counts);

        Assert.Contains("changed after it was sent", FailureOf(receiver =>
        {
            receiver.Tell(parcel);
            counts["a"].Add(2);
            receiver.Tell(parcel);
        }));
    }

    [Fact]
    public void Caches_tokens_and_the_rest_of_a_buffer_may_change()
    {
        using var lost = new CancellationTokenSource();
        var (buffer, key, tips) = (new byte[8], Key.Mask([3]), new LogTips([]));

        Assert.Null(FailureOf(receiver =>
        {
            receiver.Tell(new Parcel((buffer.AsMemory(0, 4), key, tips, lost.Token)));
            buffer[4]++;
            Assert.Equal(2, key.Slices.Count);
            Assert.True(tips.Versions.IsEmpty);
            lost.Cancel();
        }));
    }

    [Fact]
    public void A_cycle_of_references_is_refused_with_a_remedy()
    {
        var cycle = new List<object>();
        cycle.Add(cycle);

        Assert.Contains(nameof(INoSerializationVerificationNeeded), FailureOf(receiver => receiver.Tell(cycle)));
    }

    [Theory]
    [InlineData("durability")]
    [InlineData("apps")]
    [InlineData("stripes")]
    [Trait("speed", "slow")]
    public void Whole_nodes_change_no_message(string name)
    {
        var catalog = new SimCatalog();
        var shipped = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", $"{name}.conf"), catalog);
        MessageChanges? changes = null;

        var result = ScenarioRun.Execute(shipped with
        {
            Horizon = TimeSpan.FromSeconds(20),
            Always = [.. shipped.Always, MessageChanges.Name],
            Eventually = [],
        }, catalog, world => changes = world.Changes);

        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.InRange(changes!.Compared.Count, 200, int.MaxValue);
    }

    static string? FailureOf(Action<IActorRef> send, bool compares = true)
    {
        using var world = World.Create(1, new WorldOptions { ComparesMessages = compares });
        IActorRef receiver = ActorRefs.Nobody;
        world.AddNode(context => receiver = context.System.ActorOf(NodeProps.Of(() => new Receiver()), "receiver"));
        world.After(TimeSpan.FromSeconds(1), () => send(receiver));
        return Record.Exception(() => world.Run(TimeSpan.FromSeconds(2)))?.Message;
    }

    sealed record Parcel(object Content);

    sealed class Receiver : ReceiveActor
    {
        public Receiver() => ReceiveAny(static _ => { });
    }
}
