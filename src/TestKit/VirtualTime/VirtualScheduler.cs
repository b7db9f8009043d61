using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace QuilActors.TestKit.VirtualTime;

/// <summary>An Akka.NET scheduler that delegates all timers to an <see cref="IVirtualHost"/>.</summary>
sealed class VirtualScheduler(Config config, ILoggingAdapter log)
    : SchedulerBase(config, log), IDateTimeOffsetNowTimeProvider
{
    /// <summary>Every part of a system can reach its scheduler, and so its host.</summary>
    public IVirtualHost Host { get; } = VirtualSystems.Starting;

    public override TimeSpan MonotonicClock => new(Host.MonoTicks);

    public override TimeSpan HighResMonotonicClock => new(Host.MonoTicks);

    protected override DateTimeOffset TimeNow => new(Host.UtcTicks, TimeSpan.Zero);

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable)
        => Arm(delay, null, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable? cancelable)
        => Arm(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable)
        => Arm(delay, null, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable)
        => Arm(delay, null, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable)
        => Arm(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable)
        => Arm(initialDelay, interval, action.Run, cancelable);

    void Arm(TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable)
        => Host.Arm(Host.MonoTicks + delay.Ticks, new Timer(Host, interval, action, cancelable));

    sealed class Timer(IVirtualHost host, TimeSpan? interval, Action action, ICancelable? cancelable) : VirtualTimer
    {
        public override bool IsCancelled => cancelable is { IsCancellationRequested: true };

        public override void Fire()
        {
            if (IsCancelled)
                return;
            action();
            if (interval is { } pause)
                host.Arm(host.MonoTicks + pause.Ticks, this);
        }
    }
}
