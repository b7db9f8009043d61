using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Logs;

/// <summary>An app's recent use, summed over all servers.</summary>
/// <param name="StepSeconds">The period of one point.</param>
/// <param name="Points">Oldest first.</param>
/// <param name="Marks">Its deploys and failovers in that time.</param>
sealed record AppMetricsView(long StepSeconds, IReadOnlyList<AppPointView> Points, IReadOnlyList<AppMarkView> Marks)
{
    const int PointsMax = 360;

    /// <param name="first">In minutes since 1970.</param>
    public static AppMetricsView Of(IEnumerable<AppSample> samples, long first, int minutes)
    {
        var step = (minutes + PointsMax - 1) / PointsMax;
        var byMinute = samples.ToLookup(static one => one.Minute);
        var periods = Enumerable.Range(0, minutes).Select(offset => first + offset).Chunk(step);
        return new(step * TimeSpan.SecondsPerMinute, [.. periods.Select(period => PointOf(period, byMinute))], []);
    }

    static AppPointView PointOf(long[] minutes, ILookup<long, AppSample> byMinute)
    {
        var all = minutes.SelectMany(minute => byMinute[minute]).ToList();
        var timed = all.Sum(static one => one.Timed);
        return new(Instant.FromUnixMilliseconds(minutes[0] * TimeSpan.MillisecondsPerMinute),
            PerMinute(static one => one.Processor) / TimeSpan.MicrosecondsPerMinute,
            minutes.Max(minute => byMinute[minute].Sum(static one => one.MemoryBytes)),
            PerMinute(static one => one.Requests), PerMinute(static one => one.Errors),
            timed == 0 ? null : all.Sum(static one => one.Latency) / 1e3 / timed,
            timed == 0 ? null : all.Max(static one => one.LatencyMax) / 1e3);

        double PerMinute(Func<AppSample, long> value) => (double)all.Sum(value) / minutes.Length;
    }
}

/// <summary>An app's use in one period.</summary>
/// <param name="Time">The start of the period.</param>
/// <param name="Cores">The mean use of the processor.</param>
/// <param name="MemoryBytes">The highest of the period.</param>
/// <param name="Requests">Per minute, as are <paramref name="Errors"/>.</param>
/// <param name="MeanMilliseconds">The latency; absent if no request ran the app's code.</param>
sealed record AppPointView(
    Instant Time, double Cores, long MemoryBytes, double Requests, double Errors, double? MeanMilliseconds,
    double? MaxMilliseconds);

/// <summary>A deploy or a failover.</summary>
/// <param name="Kind"><c>deploy</c> or <c>app-failover</c>.</param>
sealed record AppMarkView(Instant Time, string Kind);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(AppMetricsView))]
sealed partial class AppMetricsJson : JsonSerializerContext;
