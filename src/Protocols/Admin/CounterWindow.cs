namespace QuilActors.Protocols.Admin;

/// <summary>How much a counter has grown within a sliding window.</summary>
sealed class CounterWindow(TimeSpan window)
{
    const int Samples = 60;

    readonly List<(TimeSpan At, long Value)> _samples = [];

    public long Growth(long value, TimeSpan now)
    {
        _samples.RemoveAll(sample => now - sample.At > window);
        if (_samples.Count == 0 || now - _samples[^1].At >= window / Samples)
            _samples.Add((now, value));
        return Math.Max(0, value - _samples[0].Value);
    }

    public void Clear() => _samples.Clear();
}
