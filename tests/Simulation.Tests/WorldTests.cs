using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

public sealed class WorldTests
{
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    public static TheoryData<string> Modes => ["fifo", "random", "pct"];

    [Theory]
    [MemberData(nameof(Modes))]
    public void One_seed_gives_one_hash_and_another_seed_another(string mode)
    {
        using var first = Gossip.Run(1, 8, Minute, Options(mode));
        using var again = Gossip.Run(1, 8, Minute, Options(mode));
        using var other = Gossip.Run(2, 8, Minute, Options(mode));
        Assert.True(first.Trace.Count > 1_000);
        Assert.Equal(first.Trace.Hash, again.Trace.Hash);
        Assert.Equal(first.Events, again.Events);
        Assert.NotEqual(first.Trace.Hash, other.Trace.Hash);
    }

    [Fact]
    public void Two_worlds_interleaved_event_by_event_give_the_hashes_they_give_alone()
    {
        ulong[] alone = [Hash(1), Hash(2)];
        using var one = New(1);
        using var two = New(2);
        var (oneGoes, twoGoes) = (true, true);
        while (oneGoes || twoGoes)
        {
            oneGoes = oneGoes && one.Step(Minute);
            twoGoes = twoGoes && two.Step(Minute);
        }
        ulong[] interleaved = [one.Trace.Hash, two.Trace.Hash];
        Assert.Equal(alone, interleaved);
    }

    [Fact]
    public void A_new_draw_shifts_no_other_stream()
    {
        using var plain = New(3);
        using var drawn = New(3);
        drawn.Stream("something-else").Next();
        plain.Run(Minute);
        drawn.Run(Minute);
        Assert.Equal(plain.Trace.Hash, drawn.Trace.Hash);
    }

    [Fact]
    public void Waiting_with_no_event_left_is_a_deadlock_with_a_report()
    {
        using var world = World.Create(1);
        var node = world.AddNode(_ => { });
        world.Run(Minute);
        var never = new TaskCompletionSource<int>();
        var failure = Assert.Throws<SimFailureException>(() => world.Await(() => never.Task, TimeSpan.FromHours(1)));
        Assert.Equal(SimFailureKind.Deadlock, failure.Kind);
        Assert.Contains("no event is left", failure.Report, StringComparison.Ordinal);
        Assert.True(node.IsUp);
    }

    [Fact]
    public void An_exception_outside_of_a_cell_fails_the_world()
    {
        using var world = World.Create(1);
        world.AddNode(context => context.System.Scheduler.Advanced.ScheduleOnce(
            TimeSpan.FromSeconds(1), () => throw new InvalidOperationException("planted")));
        var failure = Assert.Throws<SimFailureException>(() => world.Run(Minute));
        Assert.Equal(SimFailureKind.ProductException, failure.Kind);
        Assert.Contains("planted", failure.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_broken_invariant_names_seed_event_time_and_faults()
    {
        using var world = World.Create(9);
        var nodes = world.AddNodes(3, Gossip.Build);
        world.At(TimeSpan.FromSeconds(1)).Isolate(nodes[0]);
        world.Always("short", w => w.Now > TimeSpan.FromSeconds(2) ? "too long" : null);
        var failure = Assert.Throws<SimFailureException>(() => world.Run(Minute));
        Assert.Equal("short", failure.Invariant);
        Assert.Equal(9ul, failure.Seed);
        Assert.Single(failure.Actions);
        Assert.Contains("isolate = [n1]", failure.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_handler_that_costs_time_keeps_its_node_busy()
    {
        using var world = World.Create(1, new WorldOptions { Cost = _ => TimeSpan.FromMilliseconds(10) });
        var handled = new List<TimeSpan>();
        world.AddNode(context =>
        {
            var actor = context.System.ActorOf(NodeProps.Of(() => new Recorder(world, handled)));
            for (var i = 0; i < 3; i++)
                context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromSeconds(1), actor, "go", ActorRefs.NoSender);
        });
        world.Run(Minute);
        Assert.Equal(3, handled.Count);
        Assert.Equal(TimeSpan.FromMilliseconds(10), handled[1] - handled[0]);
        Assert.Equal(TimeSpan.FromMilliseconds(10), handled[2] - handled[1]);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_promise_is_told_only_behind_its_commit(bool isAfter, bool breaks)
    {
        using var world = World.Create(1);
        world.AddNode(context =>
        {
            var other = context.System.ActorOf(NodeProps.Of(() => new Recorder(world, new List<TimeSpan>())));
            context.System.ActorOf(NodeProps.Of(() => new Promising(other, isAfter))).Tell("promise");
        });
        var failure = Record.Exception(() => world.Run(Minute));
        Assert.Equal(breaks ? "promise-after-commit" : null, (failure as SimFailureException)?.Invariant);
    }

    [Fact]
    public void A_message_that_overtakes_another_of_its_sender_breaks_the_world()
    {
        using var world = World.Create(1);
        var node = world.AddNode(_ => { });
        var (to, one, two) = (node.System!.ActorOf(Props.Empty), ActorRefs.Nobody, node.System!.DeadLetters);
        var order = new DeliveryOrder(world, node);
        string[] messages = ["first", "other", "second"];
        order.Told(to, messages[0], one);
        order.Told(to, messages[1], two);
        order.Told(to, messages[2], one);
        order.Given(to, messages[1], two);
        order.Given(to, "not told: from a stash", one);
        world.Run(Minute);
        order.Given(to, messages[2], one);
        var failure = Assert.Throws<SimFailureException>(() => world.Run(Minute));
        Assert.Equal("fifo-per-sender", failure.Invariant);
    }

    [Fact]
    public void A_stashed_message_does_not_overtake_when_it_is_sent_again()
    {
        using var world = World.Create(1);
        var received = new List<string>();
        world.AddNode(context =>
        {
            // Only an eighth of the actors are checked.
            for (var count = 0; count < 64; count++)
            {
                var actor = context.System.ActorOf(NodeProps.Of(() => new Stashing(received)));
                foreach (var message in (string[])["same", "open", "other", "same"])
                    actor.Tell(message);
            }
        });
        world.Run(Minute);
        Assert.Equal(2 * 64, received.Count(message => message == "same"));
    }

    static WorldOptions Options(string mode) => new()
    {
        Chaos = mode == "fifo" ? Chaos.Fifo : mode == "random" ? Chaos.Random : Chaos.Pct(),
    };

    static World New(ulong seed)
    {
        var world = World.Create(seed, new WorldOptions { Chaos = Chaos.Random });
        world.Net.Default = Link.Hostile;
        world.AddNodes(6, Gossip.Build);
        return world;
    }

    static ulong Hash(ulong seed)
    {
        using var world = New(seed);
        while (world.Step(Minute))
        {
        }
        return world.Trace.Hash;
    }

    sealed class Recorder : ReceiveActor
    {
        public Recorder(World world, List<TimeSpan> handled) => Receive<string>(_ => handled.Add(world.Now));
    }

    sealed class Promising : EventSourcedActor
    {
        public Promising(IActorRef other, bool isAfter) => Command<string>(_ =>
        {
            if (!isAfter)
                other.Tell(new Promise(PersistenceId, LastSequenceNr + 1));
            Persist(1, _ => other.Tell(new Promise(PersistenceId, LastSequenceNr)));
        });

        public override string PersistenceId => "promising";
    }

    sealed record Promise(string PersistenceId, long SequenceNr) : IPromise;

    sealed class Stashing : ReceiveActor, IWithUnboundedStash
    {
        public Stashing(List<string> received)
        {
            Receive<string>(message => message == "open", _ =>
            {
                Become(() => Receive<string>(received.Add));
                Stash.UnstashAll();
            });
            ReceiveAny(_ => Stash.Stash());
        }

        public IStash Stash { get; set; } = null!;
    }
}
