using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Tests.Systems;

public sealed class BackgroundTests : VirtualTest
{
    const string Path = "/user/worker";

    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    readonly IActorRef _worker;
    readonly Inspector _inspector;

    public BackgroundTests()
    {
        _worker = Sys.ActorOf(NodeProps.Of(() => new Worker(TestActor)), "worker");
        _inspector = Inspector.Of(Sys);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_task_sends_nothing_after_its_actor_has_ended(bool restarts, bool isHandler)
    {
        if (isHandler) _worker.Tell(new Func<Task>(TwoStepsAsync));
        else InActor(() => Background.Pipe(TwoStepsAsync, _worker, failure: _ => "failed"));
        Assert.Equal("first", Expect<string>());
        End(restarts);
        Assert.Equal(0, Background.OfNode(Sys).Running);
        LastSender.Tell("go on");
        ExpectQuiet(this, 2 * Minute);
        Assert.Equal(restarts ? 1 : null, InspectedActors.Of(Sys).Find(Path)?.Restarts);
    }

    [Fact]
    public void A_task_that_waits_for_a_disk_is_counted_until_it_ends_at_its_next_request()
    {
        var disk = new TaskCompletionSource();
        InActor(() => Background.Run(async () =>
        {
            await disk.Task;
            await TwoStepsAsync();
        }));
        End(restarts: false);
        Assert.Equal(1, Background.OfNode(Sys).Running);
        Do(disk.SetResult);
        Assert.Equal(0, Background.OfNode(Sys).Running);
        ExpectQuiet(this, Minute);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_result_in_the_mailbox_reaches_only_its_own_instance(bool restarts)
    {
        InActor(() =>
        {
            Background.Pipe(() => Task.FromResult("result"), _worker);
            if (restarts)
                throw new InvalidOperationException("planted");
        });
        _worker.Tell("later");
        Assert.Equal(restarts ? "later" : "result", Expect<string>());
    }

    [Fact]
    public void A_stop_ends_a_delay_and_answers_the_waiting_client()
    {
        InActor(() => Background.Pipe(() => Sys.Delay(Minute), TestActor, () => "done", _ => "try again"));
        End(restarts: false);
        Assert.Equal("try again", Expect<string>());
    }

    [Fact]
    public void Work_of_the_node_outlasts_the_actor_but_not_the_node()
    {
        var node = Background.OfNode(Sys);
        InActor(() => node.Run(TwoStepsAsync));
        Assert.Equal("first", Expect<string>());
        End(restarts: false);
        LastSender.Tell("go on");
        Assert.Equal("second", Expect<string>());
        Do(node.Stop);
        Run(TimeSpan.Zero);
        Assert.Equal(0, node.Running);
    }

    [Fact]
    public void The_state_shows_the_last_success_and_error()
    {
        InActor(() => Background.Pipe(() => Task.FromResult("result"), _worker));
        Run(Minute);
        InActor(() => Background.Run(() => Task.FromException(new IOException("no disk"))));
        Assert.Equal(["0 running, 1 succeeded, 1 failed", "60 s ago", "0 s ago: no disk"],
            Await(() => _inspector.Details(Path, Minute))!.State.Select(one => one.Value));
    }

    async Task<string> TwoStepsAsync()
    {
        await TestActor.Ask<string>("first", Minute);
        return await TestActor.Ask<string>("second", Minute);
    }

    void InActor(Action action)
    {
        _worker.Tell(action);
        Run(TimeSpan.Zero);
    }

    void End(bool restarts)
    {
        Assert.True(restarts ? _inspector.Restart(Path) : _inspector.Stop(Path));
        Run(TimeSpan.Zero);
    }

    sealed class Worker : ReceiveActor
    {
        public Worker(IActorRef observer)
        {
            Receive<Action>(action => action());
            ReceiveAsync(Background.Handler<Func<Task>>(work => work()));
            Receive<string>(observer.Forward);
        }
    }
}
