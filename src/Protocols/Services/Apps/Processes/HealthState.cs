namespace QuilActors.Protocols.Services.Apps;

/// <summary>Schedules and counts the health checks of one start of a container, with Docker's rules and defaults.
/// Until the first success it adds early checks, whose failures do not count, so that a failover need not wait for a
/// long interval. Times count from the start.</summary>
sealed class HealthState(HealthCheck check)
{
    const int DefaultRetries = 3;

    static readonly TimeSpan DefaultTime = TimeSpan.FromSeconds(30), DefaultStartInterval = TimeSpan.FromSeconds(5);
    static readonly TimeSpan EarlyPauseMin = TimeSpan.FromMilliseconds(250);

    TimeSpan _lastRegular;
    int _failures;
    bool _hasPassed;

    public ServiceState State => _failures >= (check.Retries is > 0 and { } retries ? retries : DefaultRetries)
        ? ServiceState.Unhealthy : _hasPassed ? ServiceState.Healthy : ServiceState.Starting;

    public TimeSpan Timeout => Or(check.Timeout, DefaultTime);

    public (TimeSpan Pause, bool IsEarly) Next(TimeSpan now)
    {
        var interval = Or(check.Interval, DefaultTime);
        if (IsInStartPeriod(_lastRegular))
            interval = Or(check.StartInterval, DefaultStartInterval);
        var (regular, early) = (_lastRegular + interval - now, EarlyPauseMin + (now / 10));
        return _hasPassed || regular <= early ? (regular, false) : (early, true);
    }

    public void Record(TimeSpan now, bool hasPassed, bool isEarly)
    {
        if (isEarly && !hasPassed)
            return;
        _failures = hasPassed || IsInStartPeriod(now) ? 0 : _failures + 1;
        (_lastRegular, _hasPassed) = (now, _hasPassed || hasPassed);
    }

    static TimeSpan Or(TimeSpan? time, TimeSpan otherwise) => time > TimeSpan.Zero ? time.Value : otherwise;

    bool IsInStartPeriod(TimeSpan now) => !_hasPassed && now < check.StartPeriod;
}
