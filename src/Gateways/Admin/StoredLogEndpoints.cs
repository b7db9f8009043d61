using QuilActors.Actors.Logs;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for the servers' stored warnings, and for the apps' samples.</summary>
sealed class StoredLogEndpoints(AdminContext context) : ICommandPalette
{
    const int MarksMax = 500;

    public string Name => "history";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        LogRoutes.Search.Handle(context, async (http, _)
            => AppViews.LogOf(await new LogQueries(Archive).ReadLinesAsync(SeriesId.Node, QueryOf(http, app: "")))),
        AppCallRoutes.ReadMetrics.Handle(context, MetricsAsync),
    ];

    LogArchive Archive => context.Actors.Logs
        ?? throw new Refusal(Refusal.Invalid, "this node keeps no history of logs and usage");

    /// <summary>The filters that all logs have.</summary>
    public static AppLogQuery QueryOf(HttpContext http, string app) => new(app)
    {
        Since = http.OptionalNumber(AppCallRoutes.Seconds) is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        Until = http.OptionalTime(AppCallRoutes.Until)?.UnixMilliseconds,
        Grep = http.OptionalText(AppCallRoutes.Grep),
        Cursor = http.OptionalText(AppCallRoutes.Cursor),
        Limit = (int)http.Number(AppCallRoutes.Limit),
    };

    async Task<AppMetricsView> MetricsAsync(HttpContext http, AppPlatform apps)
    {
        var minutes = (int)http.Number(AppCallRoutes.Minutes);
        var app = await AppRequests.FindAsync(context, http, apps);
        // The members store a minute's samples a few seconds after its end.
        var first = ((Archive.Now - 5_000) / TimeSpan.MillisecondsPerMinute) - minutes;
        var periods = new MetricPeriods(first, minutes);
        var metrics = await new LogQueries(Archive).ReadMetricsAsync(app.Serial, periods);
        var marks = NetworkEvents.NewestFirst((await AlertEndpoints.ReadAsync(context)).Table)
            .Where(static one => one.Kind is NetworkEvent.Deploy or NetworkEvent.AppFailover)
            .TakeWhile(one => one.Time >= periods.Since).Where(one => one.Subject == app.Name).Take(MarksMax)
            .Select(static one => new AppMarkView(Instant.FromUnixMilliseconds(one.Time), one.Kind));
        return metrics with { Marks = [.. marks.Reverse()] };
    }
}
