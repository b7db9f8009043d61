using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace QuilActors.Host.Scheduling;

/// <summary>An Akka.NET scheduler that sleeps until the next timer is due. The default one wakes three threads at
/// every tick, which would be a third of an idle node's work.</summary>
sealed class TicklessScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    static readonly long Origin = Stopwatch.GetTimestamp();

    /// <summary>Also the monitor on which the thread sleeps.</summary>
    readonly TimerHeap _timers;
    TimeSpan _wakesAt;
    bool _isStopped;

    public TicklessScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        _timers = new TimerHeap(config.GetTimeSpan("akka.scheduler.tick-duration"));
        new Thread(Run) { IsBackground = true, Name = "quil.scheduler" }.UnsafeStart();
    }

    public override TimeSpan MonotonicClock => HighResMonotonicClock;

    public override TimeSpan HighResMonotonicClock => Stopwatch.GetElapsedTime(Origin);

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    /// <summary>Drops the pending messages but runs the pending actions, by which dispatchers end their threads.
    /// </summary>
    public void Dispose()
    {
        ScheduledWork[] pending;
        lock (_timers)
        {
            (_isStopped, pending) = (true, _timers.TakeAll());
            Monitor.Pulse(_timers);
        }
        foreach (var work in pending.Where(static work => !work.IsMessage))
            Fire(work);
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable)
        => Add(delay, new(() => receiver.Tell(message, sender), cancelable) { IsMessage = true });

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable? cancelable)
        => Add(initialDelay, new(() => receiver.Tell(message, sender), cancelable, interval) { IsMessage = true });

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable)
        => Add(delay, new(action, cancelable));

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable)
        => Add(delay, new(action.Run, cancelable));

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable)
        => Add(initialDelay, new(action, cancelable, interval));

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable)
        => Add(initialDelay, new(action.Run, cancelable, interval));

    void Add(TimeSpan delay, ScheduledWork work)
    {
        lock (_timers)
        {
            if (_isStopped)
                throw new SchedulerException("the scheduler has stopped");
            if (_timers.Add(work, MonotonicClock, delay) < _wakesAt)
                Monitor.Pulse(_timers);
        }
    }

    void Run()
    {
        while (WaitForNext() is { } work)
            Fire(work);
    }

    ScheduledWork? WaitForNext()
    {
        lock (_timers)
        {
            while (!_isStopped)
            {
                var now = MonotonicClock;
                if (_timers.TakeDue(now) is { } work)
                    return work;
                _wakesAt = _timers.NextDue;
                Monitor.Wait(_timers, (int)Math.Ceiling((_wakesAt - now).TotalMilliseconds));
            }
            return null;
        }
    }

    void Fire(ScheduledWork work)
    {
        try
        {
            work.Run();
        }
        catch (SchedulerException)
        {
            // It set another timer during shutdown.
        }
        catch (Exception e)
        {
            Log.Error(e, "a scheduled action failed");
        }
    }
}
