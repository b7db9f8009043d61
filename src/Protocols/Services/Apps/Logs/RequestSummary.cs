using System.Numerics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The requests of one method and pattern of paths. Durations are microseconds.</summary>
/// <param name="Path">Such as <c>GET /orders/:id</c>.</param>
sealed record PathSummary(string Path, long Requests, long Failed, long Latency, long LatencyMax);

/// <summary>An app's HTTP requests in a period. Unlike percentiles, its histogram can be added to those of other
/// periods and members. Durations are microseconds.</summary>
/// <param name="Minute">The start of the period, since 1970.</param>
/// <param name="Wait">The sum over all requests.</param>
/// <param name="Buckets">The number of requests by <see cref="BucketOf"/>.</param>
/// <param name="Paths">Those with the slowest requests, slowest first.</param>
sealed record RequestSummary(
    long Minute, long Failed, long Wait, long LatencyMax, long[] Buckets, PathSummary[] Paths)
    : ICanonical<RequestSummary>
{
    public const int BucketsMax = 256, PathsMax = 20;

    const int SubBucketBits = 3, SubBuckets = 1 << SubBucketBits, PathBytesMax = 4 << 10;

    public long Requests => Buckets.Sum();

    /// <summary>As in HdrHistogram, each power of two has buckets of equal width. The last one begins after 4 hours.
    /// </summary>
    public static int BucketOf(long latency)
    {
        var shift = Math.Max(0, BitOperations.Log2((ulong)latency) - SubBucketBits);
        return (int)Math.Min((shift * SubBuckets) + (latency >> shift), BucketsMax - 1);
    }

    public static PathSummary[] Slowest(IEnumerable<PathSummary> paths) =>
    [
        .. paths.OrderByDescending(static one => one.LatencyMax).ThenBy(static one => one.Path, StringComparer.Ordinal)
            .Take(PathsMax),
    ];

    public static RequestSummary Sum(long minute, IReadOnlyCollection<RequestSummary> parts)
    {
        var buckets = new long[parts.Max(static one => (int?)one.Buckets.Length) ?? 0];
        foreach (var part in parts)
        {
            for (var at = 0; at < part.Buckets.Length; at++)
                buckets[at] += part.Buckets[at];
        }
        var paths = parts.SelectMany(static one => one.Paths).GroupBy(static one => one.Path, static (path, all)
            => new PathSummary(path, all.Sum(static one => one.Requests), all.Sum(static one => one.Failed),
                all.Sum(static one => one.Latency), all.Max(static one => one.LatencyMax)));
        return new(minute, parts.Sum(static one => one.Failed), parts.Sum(static one => one.Wait),
            parts.Max(static one => (long?)one.LatencyMax) ?? 0, buckets, Slowest(paths));
    }

    public static RequestSummary Read(ref CanonicalReader reader) => new(
        reader.I64(), reader.I64(), reader.I64(), reader.I64(),
        reader.List(BucketsMax, sizeof(long), static (ref one) => one.I64()),
        reader.List(PathsMax, sizeof(long), static (ref one)
            => new PathSummary(one.Text(PathBytesMax), one.I64(), one.I64(), one.I64(), one.I64())));

    public void Write(CanonicalWriter writer)
    {
        WriteAll(writer, Minute, Failed, Wait, LatencyMax);
        writer.Count(Buckets.Length);
        WriteAll(writer, Buckets);
        writer.Count(Paths.Length);
        foreach (var path in Paths)
        {
            writer.Text(path.Path);
            WriteAll(writer, path.Requests, path.Failed, path.Latency, path.LatencyMax);
        }
    }

    /// <summary>By the nearest rank, with an error of at most a sixteenth; null without requests.</summary>
    public long? Percentile(int percent)
    {
        var (requests, seen) = (Requests, 0L);
        var rank = ((requests * percent) + 99) / 100;
        if (rank == requests)
            return requests == 0 ? null : LatencyMax;
        var bucket = Array.FindIndex(Buckets, count => (seen += count) >= rank);
        var shift = Math.Max(0, (bucket / SubBuckets) - 1);
        var least = (long)(bucket - (shift * SubBuckets)) << shift;
        return Math.Min(least + ((1L << shift) / 2), LatencyMax);
    }

    static void WriteAll(CanonicalWriter writer, params ReadOnlySpan<long> numbers)
    {
        foreach (var number in numbers)
            writer.I64(number);
    }
}
