using System.Collections.Concurrent;

namespace QuilActors.Host.Tests.Apps;

/// <summary>A clock that stands still, with timers that fire once when a test advances it.</summary>
sealed class ManualTimers : TimeProvider
{
    readonly ConcurrentDictionary<Timer, long> _due = [];
    long _now;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public bool HasTimerIn(TimeSpan span) => _due.Values.Contains(_now + span.Ticks);

    public void Advance(TimeSpan span)
    {
        _now += span.Ticks;
        foreach (var timer in _due.Where(one => one.Value <= _now && _due.TryRemove(one)))
            timer.Key.Fire();
    }

    sealed class Timer(ManualTimers clock, Action fire) : ITimer
    {
        public Action Fire => fire;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            clock._due[this] = dueTime == Timeout.InfiniteTimeSpan ? long.MaxValue : clock._now + dueTime.Ticks;
            return true;
        }

        public void Dispose() => clock._due.TryRemove(this, out _);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
