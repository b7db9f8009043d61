namespace QuilActors.Protocols.Services.Apps;

/// <summary>A histogram of durations with few buckets, for Prometheus. Not thread-safe.</summary>
sealed class DurationBuckets
{
    static readonly double[] Bounds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

    long[] _counts = new long[Bounds.Length + 1];

    /// <summary>The highest duration of each bucket but the last, in seconds.</summary>
    public static IReadOnlyList<double> Limits => Bounds;

    public IReadOnlyList<long> Counts => _counts;

    public double Seconds { get; private set; }

    public void Add(TimeSpan duration)
    {
        var (seconds, bucket) = (duration.TotalSeconds, 0);
        while (bucket < Bounds.Length && seconds > Bounds[bucket])
            bucket++;
        _counts[bucket]++;
        Seconds += seconds;
    }

    public DurationBuckets Copy() => new() { _counts = [.. _counts], Seconds = Seconds };
}
