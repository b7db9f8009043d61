using System.Diagnostics.Metrics;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Metrics;

/// <summary>The metrics of the HTTP requests to apps. They are read at each scrape.</summary>
static class RequestMetrics
{
    /// <summary>For each app. Every new path is a new series for Prometheus.</summary>
    const int PathsMax = 5;

    /// <param name="read">Returns null while the node has no apps.</param>
    public static void Register(
        Meter meter, MetricsText text, Func<IEnumerable<(long Serial, string App, RequestTotals Totals)>?> read)
    {
        AddHistogram("quil_app_request_seconds", static totals => totals.Latency,
            "Time from the arrival of an app's request to the end of its response, or to the start of a stream.");
        AddHistogram("quil_app_request_wait_seconds", static totals => totals.Wait,
            "The part of that time before an instance or a slot took the request.");
        meter.CreateObservableGauge("quil_app_slowest_request_seconds",
            () => from app in read() ?? []
                  from path in app.Totals.Paths.Take(PathsMax)
                  select new Measurement<double>(path.LatencyMax / 1e6, new("app", app.App), new("path", path.Path)),
            description: $"The slowest request of an app's {PathsMax} slowest paths, in this minute and the last.");
        meter.CreateObservableCounter("quil_app_requests_unlogged_total",
            () => from app in read() ?? []
                  select new Measurement<long>(app.Totals.Unlogged, new KeyValuePair<string, object?>("app", app.App)),
            description: "Requests that have no line in the log, because they came too fast.");

        void AddHistogram(string name, Func<RequestTotals, DurationBuckets> select, string help) => text.AddHistograms(
            name, help, "app", () => read()?.Select(app => (app.App, CountsOf(select(app.Totals)))));
    }

    static BucketCounts CountsOf(DurationBuckets buckets)
        => new(DurationBuckets.Limits, buckets.Counts, buckets.Seconds);
}
