namespace QuilActors.Gateways.Metrics;

/// <summary>A snapshot of a histogram.</summary>
/// <param name="Limits">Upper bounds of the buckets, ascending.</param>
/// <param name="Counts">One count per bound and a last one for larger values; not cumulative.</param>
sealed record BucketCounts(IReadOnlyList<double> Limits, IReadOnlyList<long> Counts, double Sum)
{
    public static BucketCounts Add(BucketCounts one, BucketCounts other)
        => new(one.Limits, [.. one.Counts.Zip(other.Counts, static (a, b) => a + b)], one.Sum + other.Sum);
}
