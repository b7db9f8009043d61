using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using QuilActors.Host.Scheduling;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Scheduling;

public sealed class SchedulerTests : IDisposable
{
    readonly TimerHeap _heap = new(Ms(10));
    readonly TicklessScheduler _scheduler
        = new(ConfigurationFactory.ParseString("akka.scheduler.tick-duration = 10ms"), NoLogger.Instance);

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public void Timers_of_one_tick_fire_together_in_order_and_never_early()
    {
        ScheduledWork first = Work(), second = Work();
        _heap.Add(Work(), Ms(1), TimeSpan.MaxValue);
        _heap.Add(first, Ms(1), Ms(100));
        _heap.Add(second, Ms(2), Ms(100));
        Assert.Null(_heap.TakeDue(Ms(100)));
        Assert.Equal(Ms(110), _heap.NextDue);
        Assert.Same(first, _heap.TakeDue(Ms(110)));
        Assert.Same(second, _heap.TakeDue(Ms(110)));
        Assert.Null(_heap.TakeDue(Ms(110)));
    }

    [Theory]
    [InlineData(130, 200)]
    [InlineData(950, 1050)]
    public void A_periodic_timer_keeps_its_rate_but_does_not_catch_up(int firedAt, int next)
    {
        _heap.Add(Work() with { Interval = Ms(100) }, Ms(0), Ms(100));
        Assert.NotNull(_heap.TakeDue(Ms(firedAt)));
        Assert.Null(_heap.TakeDue(Ms(firedAt)));
        Assert.Equal(Ms(next), _heap.NextDue);
    }

    [Fact]
    public void Cancelled_timers_cause_no_wake_up_and_are_released()
    {
        Assert.Null(_heap.TakeDue(Ms(0)));
        var cancelled = Work() with { Cancelable = Cancelable.CreateCanceled() };
        _heap.Add(cancelled, Ms(0), Ms(50));
        _heap.Add(Work(), Ms(0), TimeSpan.FromHours(1));
        _heap.Add(cancelled, Ms(0), TimeSpan.FromHours(2));
        Assert.Null(_heap.TakeDue(Ms(1)));
        Assert.Equal(TimerHeap.SweepInterval, _heap.NextDue);
        Assert.Null(_heap.TakeDue(_heap.NextDue));
        Assert.Equal(1, _heap.Count);
    }

    [Fact]
    public async Task The_scheduler_survives_a_failed_action_and_runs_the_pending_ones_when_it_stops()
    {
        TaskCompletionSource soon = new(TaskCreationOptions.RunContinuationsAsynchronously), late = new();
        IActionScheduler actions = _scheduler;
        actions.ScheduleOnce(TimeSpan.FromDays(1), late.SetResult);
        actions.ScheduleOnce(Ms(1), static () => throw new InvalidOperationException());
        actions.ScheduleOnce(Ms(1), soon.SetResult);
        await soon.Task.WaitAsync(Hang.Limit);
        Assert.False(late.Task.IsCompleted);
        _scheduler.Dispose();
        Assert.True(late.Task.IsCompleted);
        Assert.Throws<SchedulerException>(() => actions.ScheduleOnce(Ms(1), soon.SetResult));
    }

    static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    static ScheduledWork Work() => new(static () => { }, null);
}
