namespace QuilActors.Protocols.Machines;

/// <summary>Measures the round-trip time to another machine. Times are monotonic.</summary>
sealed class MachineLag
{
    TimeSpan _last;
    TimeSpan? _waitsSince;

    /// <summary>Records a probe, even if an earlier one is unanswered.</summary>
    public void OnAsked(TimeSpan now) => _waitsSince ??= now;

    /// <summary>Records the reply to the probe sent at <paramref name="asked"/>.</summary>
    public void OnAnswered(TimeSpan asked, TimeSpan now) => (_last, _waitsSince) = (now - asked, null);

    /// <summary>The last round-trip time, or the current wait if that is longer.</summary>
    public TimeSpan At(TimeSpan now) => now - _waitsSince is { } waited && waited > _last ? waited : _last;
}
