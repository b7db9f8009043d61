namespace QuilActors.Protocols.Services.Apps;

/// <summary>The app on a node whose output last waited for a round. Large rounds of a bulk write would delay its next
/// responses, so other apps keep theirs small meanwhile. Thread-safe.</summary>
sealed class RecentOutput
{
    static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1);

    volatile Tuple<long, TimeSpan>? _last;

    public void Record(long app, TimeSpan now) => _last = new(app, now);

    public bool IsFromOtherThan(long app, TimeSpan now)
        => _last is var (other, at) && other != app && now - at < AgeMax;
}
