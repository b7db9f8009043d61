using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app metrics</c>.</summary>
static class MetricsVerb
{
    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var since = DurationOption.Create("--since", "the period, in whole minutes; by default the last hour",
            DurationOption.Second, TimeSpan.FromMinutes(AppCallRoutes.Minutes.Max));
        return Verb.Ask(context, "metrics", "Show an app's percentiles, processor time and slowest paths",
            async (parsed, admin, print, cancel) =>
            {
                var minutes = (long)Math.Ceiling(parsed.GetValue(since)?.TotalMinutes ?? TimeSpan.MinutesPerHour);
                var route = app.Route(parsed, AppCallRoutes.ReadMetrics).With(AppCallRoutes.Minutes, minutes);
                var metrics = await admin.CallAsync(route, cancel);
                var totals = metrics.Totals ?? throw new CliException(ExitCode.Usage, Refusal.Invalid,
                    TableTransaction.LevelTooLow(ChainLevel.Defaults, "the log of requests").Message);
                foreach (var node in metrics.Unreachable)
                    context.Complain($"quil: {node} did not respond, so its latest requests may be missing");
                print.One(totals, AppMetricsJson.Default.AppTotalsView, Fields(totals, TimeSpan.FromMinutes(minutes)));
                if (!print.IsTable || totals.Paths.Count == 0)
                    return;
                context.Print("");
                print.Table(totals.Paths, new("SLOWEST", one => Time(one.MaxMilliseconds), Right: true),
                    new("MEAN", one => Time(one.MeanMilliseconds), Right: true),
                    new("REQUESTS", one => $"{one.Requests}", Right: true),
                    new("FAILED", one => $"{one.Failed}", Right: true), new("PATH", one => one.Path));
            }, app, since);
    }

    static (string Name, string Value)[] Fields(AppTotalsView totals, TimeSpan period) =>
    [
        ("period", $"the last {DurationOption.Spell(period)}"),
        ("requests", $"{totals.Requests}, of which {totals.Failed} failed"),
        .. totals.Latency is { } latency ? Fields(latency) : [],
        ("processor time", Time(1e3 * totals.ProcessorSeconds)), ("peak memory", Units.Bytes(totals.MemoryBytes)),
    ];

    static (string Name, string Value)[] Fields(AppLatencyView latency) =>
    [
        ("p50", Time(latency.P50)), ("p95", Time(latency.P95)), ("p99", Time(latency.P99)),
        ("slowest", Time(latency.Max)), ("mean wait", Time(latency.MeanWait)),
    ];

    static string Time(double milliseconds) => milliseconds >= 1_000
        ? Units.Duration(TimeSpan.FromMilliseconds(milliseconds))
        : milliseconds.ToString(milliseconds < 1 ? "0.00" : "0.0", CultureInfo.InvariantCulture) + "ms";
}
