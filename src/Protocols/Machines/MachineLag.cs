namespace QuilActors.Protocols.Machines;

/// <summary>How long another machine takes to answer. Times are those of a clock that never goes back.</summary>
public sealed class MachineLag
{
    TimeSpan _last;
    TimeSpan? _waitsSince;

    /// <summary>It was asked, whether or not it has answered before.</summary>
    public void OnAsked(TimeSpan now) => _waitsSince ??= now;

    /// <summary>It answered what it was asked at that time.</summary>
    public void OnAnswered(TimeSpan asked, TimeSpan now) => (_last, _waitsSince) = (now - asked, null);

    /// <summary>What the last answer took, or the wait for the next one if that is longer.</summary>
    public TimeSpan At(TimeSpan now) => now - _waitsSince is { } waited && waited > _last ? waited : _last;
}
