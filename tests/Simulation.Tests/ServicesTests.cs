using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

/// <summary>The services in whole nodes: over their network, journals, chain and shards.</summary>
public sealed class ServicesTests
{
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    public static TheoryData<ulong> Seeds => Tier.IsFast ? [1ul] : [1ul, 2ul];

    [Fact]
    public void A_call_that_times_out_before_it_is_submitted_never_takes_effect()
    {
        const string Table = "/user/os/services/table";
        using var world = World.Create(1);
        HouseNetwork.Build(world, 1, new HouseSettings { HasServices = true });
        world.Run(Minute / 4);
        Create(world);
        var (node, queue) = (world.Nodes[0], new JsonObject { ["QueueName"] = "late" });
        Assert.True(Inspector.Of(node.System!).Suspend(Table));
        Assert.Equal(TableOutcome.Refused, Run("CreateQueue"));
        Assert.True(Inspector.Of(node.System!).Resume(Table));
        world.Run(Minute / 4);
        Assert.Equal(TableOutcome.Refused, Run("GetQueueUrl"));
        Assert.Equal(TableOutcome.Succeeded, Run("CreateQueue"));
        Assert.Equal(TableOutcome.Succeeded, Run("GetQueueUrl"));

        TableOutcome Run(string action) => world.Await(
            () => new TableClient(ActorsOf(node).Files).CallAsync(Call.Of("sqs", action, queue)), Minute).Outcome;
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_queue_keeps_all_in_order_over_cuts_crashes_and_a_full_disk_and_is_a_vertex(ulong seed)
    {
        using var world = World.Create(seed);
        HouseNetwork.Build(world, 3, new HouseSettings { HasServices = true });
        world.Run(Minute);
        Assert.All(world.Nodes, node => Assert.Equal(new TableSeen(null), Read(world, node)));
        world.Run(Minute / 4);
        Assert.DoesNotContain(world.Nodes, node => node.HasStored("os/table", 1));
        Create(world);
        var random = world.Stream("test");
        for (var sent = 0; sent < 60; sent++)
        {
            var soon = world.At(world.Now + TimeSpan.FromMilliseconds(random.Below(6)));
            var node = world.Nodes[sent % 3];
            if (sent is 4 or 8 or 12)
                soon.Isolate(node).For(Minute / 3);
            if (sent is 20 or 24 or 28)
                soon.Crash(node, CrashMode.LoseUnsynced).RestartAfter(Minute / 6);
            if (sent is 36 or 40 or 44)
                soon.DiskFault(node, DiskFaultKind.Full).For(Minute / 6);
            foreach (var each in sent == 50 ? world.Nodes : [])
                soon.Crash(each, CrashMode.LoseUnsynced).RestartAfter(Minute / 6);
            Send(world, $"{sent}");
            world.Run(TimeSpan.FromSeconds(4));
        }
        Assert.Equal(Enumerable.Range(0, 60).Select(n => $"{n}"), Bodies(world));
        Assert.All(world.Nodes, node => Assert.Equal(["q.fifo"], QueuesAt(node)));
        Assert.All(world.Nodes, node => Assert.Equal(60, Read(world, node).View!
            .Match(null, Term.Iri(Vocabulary.OsxPrefix + "sequence"), null, static () => { }).Count()));
        world.At(world.Now).Isolate(world.Nodes[0]).For(Minute / 2);
        world.Run(TimeSpan.FromSeconds(1));
        Assert.NotNull(Read(world, world.Nodes[0]).Fault);
        Sqs(world, "DeleteQueue", []);
        world.Run(Minute);
        Assert.All(world.Nodes, node => Assert.Empty(QueuesAt(node)));

        IEnumerable<string> QueuesAt(SimNode node) => world.Await(() => Asking.Ask<AtomList>(
            ActorsOf(node).Shards, new ListAtoms(null, Resources.Queue, 10), Minute), Minute).Items
            .Select(atom => atom.Properties.GetValueOrDefault("osx:queueName")).OfType<string>();
    }

    [Fact]
    public void The_voters_follow_the_members_of_the_chain()
    {
        using var world = World.Create(3);
        HouseNetwork.Build(world, 4, HouseSettings.Devnet with { HasServices = true, Newcomers = 1, Dials = 3 });
        Create(world);
        Send(world, "kept");
        foreach (var (node, aim) in ((int, DesiredMembership)[])[(3, DesiredMembership.Member),
            (0, DesiredMembership.Out)])
        {
            world.At(world.Now,
                () => ActorsOf(world.Nodes[node]).Consensus.Tell(new SetDesiredMembership(aim), ActorRefs.NoSender));
            world.Run(1.5 * Minute);
        }
        world.At(world.Now).Crash(world.Nodes[0]);
        world.At(world.Now).Crash(world.Nodes[1]);
        world.Run(TimeSpan.FromSeconds(1));
        Assert.Equal(["kept"], Bodies(world));
    }

    static NodeActors ActorsOf(SimNode node) => ((HouseView)node.View!).Actors;

    static TableSeen Read(World world, SimNode node) => world.Await(() => Asking.Ask<TableSeen>(
        ((IInternalActorRef)ActorsOf(node).Files).GetChild(["services"]), new ReadTable(), Minute), Minute);

    static void Create(World world) => Sqs(world, "CreateQueue",
        new() { ["QueueName"] = "q.fifo", ["Attributes"] = new JsonObject { ["FifoQueue"] = true } });

    static void Send(World world, string body) => Sqs(world, "SendMessage",
        new() { ["MessageBody"] = body, ["MessageGroupId"] = "g", ["MessageDeduplicationId"] = body });

    static IEnumerable<string> Bodies(World world)
        => Sqs(world, "PeekMessages", new() { ["MaxNumberOfMessages"] = 100 })["Messages"]!.AsArray()
            .Select(message => $"{message!["Body"]}");

    /// <summary>Tries node after node, as a client does.</summary>
    static JsonObject Sqs(World world, string action, JsonObject input)
    {
        input["QueueUrl"] = "q.fifo";
        for (var attempt = 0; attempt < 60; attempt++, world.Run(TimeSpan.FromSeconds(1)))
        {
            var node = world.Nodes[((int)world.Now.TotalSeconds + attempt) % world.Nodes.Count];
            Task<CallAnswered>? asked = null;
            world.At(world.Now, () => asked = node is not { IsUp: true, View: HouseView } ? null
                : Asking.Ask<CallAnswered>(ActorsOf(node).Files, new MakeCall(Call.Of("sqs", action, input)), Minute));
            world.RunUntil(() => asked?.IsCompleted == true || !node.IsUp, Minute);
            if (asked is { IsCompletedSuccessfully: true, Result.Answer: { Code: not Refusal.Unavailable } answer })
                return answer.Open();
        }
        throw new TimeoutException(string.Join('\n', world.LogLines.TakeLast(20)));
    }
}
