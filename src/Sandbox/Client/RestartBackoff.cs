namespace QuilActors.Sandbox;

/// <summary>Spaces out the starts of a runner that keeps failing.</summary>
sealed class RestartBackoff
{
    static readonly ExponentialBackoff Intervals = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(8));
    static readonly TimeSpan HealthyAfter = TimeSpan.FromMinutes(1);

    TimeSpan _lastStart = -HealthyAfter, _interval;

    /// <summary>Whether a start would have to wait.</summary>
    public bool IsWaiting(TimeSpan now) => now - _lastStart < _interval;

    /// <summary>Schedules a start, and returns how long it must wait.</summary>
    public TimeSpan NextDelay(TimeSpan now)
    {
        var elapsed = now - _lastStart;
        var delay = elapsed < _interval ? _interval - elapsed : TimeSpan.Zero;
        _interval = elapsed >= HealthyAfter ? Intervals.First : Intervals.After(_interval);
        _lastStart = now + delay;
        return delay;
    }
}
