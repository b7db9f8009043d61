using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Tests.Inspection;

public sealed class InspectorTests : VirtualTest
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    readonly Inspector _inspector;
    readonly IActorRef _actor;

    public InspectorTests()
    {
        _inspector = Inspector.Of(Sys);
        _actor = Sys.ActorOf(NodeProps.Of(() => new Counting()), "counting");
        Watch(_actor);
        Run(Patience);
    }

    [Fact]
    public void An_actor_tells_state_watchers_and_timers_in_its_own_turn()
    {
        _actor.Tell(2);
        _actor.Tell(3);
        var details = Await(() => _inspector.Details("/user/counting", Patience))!;
        Assert.Equal([new NamedValue("sum", "5")], details.State);
        Assert.Contains(TestActor.Path.ToStringWithoutAddress(), details.Watchers);
        Assert.Equal(["tick"], details.Timers);
        var seen = _inspector.Tree("/user/counting")!;
        Assert.Equal(("Counting", "running", 0), (seen.Type, seen.State, seen.Mailbox));
        Assert.True(seen.Processed >= 2);
    }

    [Fact]
    public void A_suspended_actor_keeps_its_messages_until_it_is_resumed()
    {
        Assert.True(_inspector.Suspend("/user/counting"));
        Run(Patience);
        _actor.Tell(1);
        Run(Patience);
        var seen = _inspector.Tree("/user/counting")!;
        Assert.Equal(("suspended", 1), (seen.State, seen.Mailbox));
        Assert.Equal("suspended", Await(() => _inspector.Details("/user/counting", Patience))!.Busy);
        Assert.True(_inspector.Resume("/user/counting"));
        Assert.False(_inspector.Resume("/user/counting"));
        Run(Patience);
        Assert.Equal(0, _inspector.Tree("/user/counting")!.Mailbox);
    }

    [Fact]
    public void A_failure_and_its_restart_are_seen()
    {
        _actor.Tell("fail");
        Run(Patience);
        var seen = _inspector.Tree("/user/counting")!;
        Assert.Equal((1, nameof(InvalidOperationException), "wanted"),
            (seen.Restarts, seen.LastFailure!.Type, seen.LastFailure.Message));
        Assert.True(_inspector.Restart("/user/counting"));
        Run(Patience);
        Assert.Equal(2, _inspector.Tree("/user/counting")!.Restarts);
        Assert.True(_inspector.Stop("/user/counting"));
        Expect<Terminated>();
        Assert.Null(_inspector.Tree("/user/counting"));
    }

    [Fact]
    public void A_trace_shows_what_an_actor_gets_and_sends_until_it_is_disposed()
    {
        var seen = new List<TraceLine>();
        using (_inspector.Trace("/user/counting", TraceDirection.Both, 100, seen.Add))
        {
            _actor.Tell("echo", TestActor);
            Expect<string>();
        }
        _actor.Tell("echo", TestActor);
        Expect<string>();
        Assert.Equal([("in", "echo"), ("out", "echo")], seen.Select(one => (one.Direction, one.Text)));
    }

    [Fact]
    public void Pages_go_through_the_tree_parents_first()
    {
        for (var i = 0; i < 5; i++)
            Sys.ActorOf(NodeProps.Of(() => new Counting()), $"more-{i}");
        Run(Patience);
        var first = _inspector.List(new ActorQuery { Type = nameof(Counting), Limit = 4 })!;
        var second = _inspector.List(new ActorQuery { Type = nameof(Counting), Limit = 4, After = first.Next })!;
        Assert.Equal(["counting", .. Enumerable.Range(0, 5).Select(i => $"more-{i}")],
            first.Items.Concat(second.Items).Select(actor => actor.Path.Split('/')[^1]));
        Assert.Null(second.Next);
    }

    sealed class Counting : ReceiveActor, IInspectable, IWithTimers
    {
        int _sum;

        public Counting()
        {
            Receive<int>(number => _sum += number);
            Receive<string>(text => text == "fail", _ => throw new InvalidOperationException("wanted"));
            Receive<string>(text => Sender.Tell(text));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?> { ["sum"] = _sum };

        protected override void PreStart() => Timers.StartSingleTimer("tick", 0, TimeSpan.FromHours(1));
    }
}
