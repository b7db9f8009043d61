using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Logs;

/// <summary>Divides whole minutes into the periods of a plot. The time after them is one more period.</summary>
/// <param name="First">In minutes since 1970.</param>
sealed record MetricPeriods(long First, int Minutes)
{
    const int PeriodsMax = 360;

    public int Step => (Minutes + PeriodsMax - 1) / PeriodsMax;

    /// <summary>In milliseconds since 1970.</summary>
    public long Since => First * TimeSpan.MillisecondsPerMinute;

    public long StartOf(long minute)
        => minute >= First + Minutes ? First + Minutes : minute - ((minute - First) % Step);
}

/// <summary>An app's recent use, summed over all servers.</summary>
/// <param name="StepSeconds">The period of one point.</param>
/// <param name="Points">Oldest first.</param>
/// <param name="Marks">Its deploys and failovers in that time.</param>
sealed record AppMetricsView(long StepSeconds, IReadOnlyList<AppPointView> Points, IReadOnlyList<AppMarkView> Marks)
{
    /// <summary>The whole time, up to now. Absent until the network's upgrade is finished.</summary>
    public AppTotalsView? Totals { get; init; }

    /// <summary>The members that did not answer, whose last minute may be missing.</summary>
    public IReadOnlyList<string> Unreachable { get; init; } = [];

    /// <param name="summaries">Null if the members keep none.</param>
    public static AppMetricsView Of(
        IEnumerable<AppSample> samples, IReadOnlyCollection<RequestSummary>? summaries, MetricPeriods periods)
    {
        var byMinute = samples.Where(one => one.Minute >= periods.First).ToLookup(static one => one.Minute);
        var byStart = (summaries ?? []).ToLookup(static one => one.Minute);
        var points = Enumerable.Range(0, periods.Minutes).Select(offset => periods.First + offset).Chunk(periods.Step)
            .Select(minutes => PointOf(minutes, byMinute, RequestSummary.Sum(minutes[0], [.. byStart[minutes[0]]])));
        return new(periods.Step * TimeSpan.SecondsPerMinute, [.. points], [])
        {
            Totals = summaries is null ? null : TotalsOf(byMinute, RequestSummary.Sum(periods.First, summaries)),
        };
    }

    static AppTotalsView TotalsOf(ILookup<long, AppSample> byMinute, RequestSummary all) => new(
        all.Requests, all.Failed, byMinute.Sum(static minute => minute.Sum(static one => one.Processor)) / 1e6,
        byMinute.Max(static minute => (long?)minute.Sum(static one => one.MemoryBytes)) ?? 0,
        [
            .. all.Paths.Select(static one => new AppPathView(
                one.Path, one.Requests, one.Failed, one.Latency / 1e3 / one.Requests, one.LatencyMax / 1e3)),
        ])
    {
        Latency = LatencyOf(all),
    };

    static AppLatencyView? LatencyOf(RequestSummary all) => all.Requests == 0 ? null : new(
        all.Percentile(50)!.Value / 1e3, all.Percentile(95)!.Value / 1e3, all.Percentile(99)!.Value / 1e3,
        all.LatencyMax / 1e3, all.Wait / 1e3 / all.Requests);

    static AppPointView PointOf(long[] minutes, ILookup<long, AppSample> byMinute, RequestSummary requests)
    {
        var all = minutes.SelectMany(minute => byMinute[minute]).ToList();
        var timed = all.Sum(static one => one.Timed);
        return new(Instant.FromUnixMilliseconds(minutes[0] * TimeSpan.MillisecondsPerMinute),
            PerMinute(static one => one.Processor) / TimeSpan.MicrosecondsPerMinute,
            minutes.Max(minute => byMinute[minute].Sum(static one => one.MemoryBytes)),
            PerMinute(static one => one.Requests), PerMinute(static one => one.Errors),
            timed == 0 ? null : all.Sum(static one => one.Latency) / 1e3 / timed,
            timed == 0 ? null : all.Max(static one => one.LatencyMax) / 1e3)
        {
            Latency = LatencyOf(requests),
        };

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
    double? MaxMilliseconds)
{
    /// <summary>Absent without HTTP requests.</summary>
    public AppLatencyView? Latency { get; init; }
}

/// <summary>How long HTTP requests took, in milliseconds. A percentile may be 7 % off.</summary>
/// <param name="MeanWait">The part before an instance or a slot took a request.</param>
sealed record AppLatencyView(double P50, double P95, double P99, double Max, double MeanWait);

/// <summary>What an app has served and used.</summary>
/// <param name="Requests">Over HTTP.</param>
/// <param name="ProcessorSeconds">For Wasm and JavaScript, the duration of the calls.</param>
/// <param name="MemoryBytes">The highest of all minutes.</param>
/// <param name="Paths">Those with the slowest requests, slowest first.</param>
sealed record AppTotalsView(
    long Requests, long Failed, double ProcessorSeconds, long MemoryBytes, IReadOnlyList<AppPathView> Paths)
{
    /// <summary>Absent without requests.</summary>
    public AppLatencyView? Latency { get; init; }
}

/// <summary>The requests of one path, in the periods in which it was among a server's 20 slowest.</summary>
/// <param name="Path">With the method, and with <c>:id</c> for numbers and ids.</param>
sealed record AppPathView(string Path, long Requests, long Failed, double MeanMilliseconds, double MaxMilliseconds);

/// <summary>A deploy or a failover.</summary>
/// <param name="Kind"><c>deploy</c> or <c>app-failover</c>.</param>
sealed record AppMarkView(Instant Time, string Kind);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(AppMetricsView))]
sealed partial class AppMetricsJson : JsonSerializerContext;
