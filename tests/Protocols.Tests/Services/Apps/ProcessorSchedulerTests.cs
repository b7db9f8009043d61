using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ProcessorSchedulerTests
{
    readonly ProcessorScheduler _scheduler = new(processors: 4);
    readonly List<ProcessorTurn> _turns = [];
    TimeSpan _now;

    List<ProcessorTurn> Running => _turns.FindAll(turn => turn.RunningSince is not null);

    [Theory]
    [InlineData(0, 16, 0)]
    [InlineData(1, 3, 1)]
    [InlineData(5, 2, 2)]
    public void Processors_are_shared_by_app_and_every_call_gets_turns(int calls, int busy, int other)
    {
        Request("busy", 16);
        Request("other", calls);
        Assert.Equal((other, calls > 0), (RunningOf("other"), _scheduler.NeedsPreemption));
        var served = new HashSet<ProcessorTurn>();
        for (var slice = 0; slice < 200; slice++)
        {
            Tick();
            Assert.Equal((busy, other), (RunningOf("busy"), RunningOf("other")));
            served.UnionWith(Running);
        }
        Assert.Equal(_turns.Count, served.Count);
    }

    [Fact]
    public void A_new_call_overtakes_the_long_calls_of_its_app()
    {
        Request("busy", 15);
        Request("other", 1);
        Tick();
        Request("busy", 1);
        Tick();
        Assert.Contains(_turns[^1], Running);
    }

    [Fact]
    public void Each_of_many_apps_runs_and_calls_that_give_up_leave_nothing_behind()
    {
        for (var app = 0; app < 9; app++)
            Request($"{app}", 3);
        Tick();
        Assert.Equal((9, 9), (Running.Count, Running.DistinctBy(turn => turn.App).Count()));
        _turns.ForEach(turn => _scheduler.Release(turn, _now));
        Request("next", 5);
        Assert.Equal((4, 1), (Running.Count, _scheduler.Waiting));
    }

    [Fact]
    public void An_interrupt_of_a_waiting_call_changes_nothing()
    {
        Request("other", 1);
        Request("busy", 4);
        _scheduler.OnInterrupt(_turns[^1], _now);
        _scheduler.Release(_turns[^1], _now);
        Assert.Equal((4, 0), (Running.Count, _scheduler.Waiting));
    }

    int RunningOf(string app) => Running.Count(turn => turn.App == app);

    void Request(string app, int count)
    {
        for (var i = 0; i < count; i++)
        {
            _turns.Add(new(app, () => { }));
            _scheduler.Request(_turns[^1], _now);
        }
    }

    void Tick()
    {
        _now += ProcessorScheduler.Slice;
        Running.ForEach(turn => _scheduler.OnInterrupt(turn, _now));
    }
}
