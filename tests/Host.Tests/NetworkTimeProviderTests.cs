using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using QuilActors.Actors;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Tests;

/// <summary>A suspend advances the wall clock while the monotonic clock stands still.</summary>
public sealed class NetworkTimeProviderTests : IDisposable
{
    static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    readonly ActorSystem _system = ActorSystem.Create("time", $$"""
        akka.loglevel = OFF
        akka.scheduler.implementation = "{{typeof(SetClocks).FullName}}, {{typeof(SetClocks).Assembly.GetName().Name}}"
        """);

    public NetworkTimeProviderTests() => Publish(Start, isAgreed: true);

    SetClocks Clocks => (SetClocks)_system.Scheduler;

    DateTimeOffset Now => new NetworkTimeProvider(_system).GetUtcNow();

    public void Dispose() => _system.Dispose();

    [Fact]
    public void After_a_suspend_the_wall_clock_counts_before_and_after_the_members_confirm_it()
    {
        Clocks.Wall += Hour;
        Assert.Equal(Start + Hour, Now);
        Publish(Start, isAgreed: false);
        Assert.Equal(Start + Hour, Now);
        Publish(Start + Hour, isAgreed: true);
        Assert.Equal(Start + Hour, Now);
    }

    [Fact]
    public void A_jump_that_looked_like_a_suspend_is_undone_when_the_members_outvote_it()
    {
        Clocks.Wall += Hour;
        Assert.Equal(Start + Hour, Now);
        Publish(Start, isAgreed: true);
        Assert.Equal(Start, Now);
    }

    [Fact]
    public void A_wall_clock_that_is_set_back_does_not_turn_the_time_back()
    {
        (Clocks.Wall, Clocks.Monotonic) = (Start - Hour, Hour);
        Assert.Equal(Start + Hour, Now);
    }

    /// <summary>As the clock actor does after comparing the clocks.</summary>
    void Publish(DateTimeOffset time, bool isAgreed) => NetworkTime.Of(_system).Publish(
        new Instant(time.UtcTicks) - Clocks.Monotonic, isAgreed, new Instant(Clocks.Wall.UtcTicks) - Clocks.Monotonic,
        ActorRefs.Nobody);

    /// <summary>Its clocks move only when they are set, and its timers never fire.</summary>
    sealed class SetClocks(Config config, ILoggingAdapter log) : SchedulerBase(config, log)
    {
        public DateTimeOffset Wall { get; set; } = Start;

        public TimeSpan Monotonic { get; set; }

        public override TimeSpan MonotonicClock => Monotonic;

        public override TimeSpan HighResMonotonicClock => Monotonic;

        protected override DateTimeOffset TimeNow => Wall;

        protected override void InternalScheduleTellOnce(
            TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable)
        { }

        protected override void InternalScheduleTellRepeatedly(TimeSpan initialDelay, TimeSpan interval,
            ICanTell receiver, object message, IActorRef sender, ICancelable cancelable)
        { }

        protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) { }

        protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) { }

        protected override void InternalScheduleRepeatedly(
            TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable)
        { }

        protected override void InternalScheduleRepeatedly(
            TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable)
        { }
    }
}
