using System.Text;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;

namespace QuilActors.Gateways.Admin;

/// <summary>Health probes and metrics. They must reveal no secrets. A stranger learns only whether the node is
/// ready, since the rest names apps and machines.</summary>
sealed class ProbeEndpoints(AdminContext context)
{
    public static AdminHandler Live
        => ProbeRoutes.Live.HandleRaw(static http => http.Response.WriteAsync("ok\n", http.RequestAborted));

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        Live,
        ProbeRoutes.Ready.HandleRaw(ReadyAsync),
        ProbeRoutes.Health.HandleRaw(HealthAsync),
        ProbeRoutes.Metrics.HandleRaw(MetricsAsync),
    ];

    public async Task ReadyAsync(HttpContext http)
    {
        var health = HealthFor(http);
        http.Response.StatusCode = health.Ready ? 200 : 503;
        await http.Response.WriteAsync(
            health.Ready ? "ok\n" : string.Join('\n', health.Reasons) + "\n", http.RequestAborted);
    }

    public Task HealthAsync(HttpContext http)
    {
        var health = HealthFor(http);
        return AdminReply.JsonAsync(http, health, ProbeRoutes.Health.Response, health.Ready ? 200 : 503);
    }

    public Task MetricsAsync(HttpContext http) => MetricsAsync(http, context.Metrics);

    public static Task MetricsAsync(HttpContext http, MetricsText metrics)
    {
        if (AdminGuard.IsStranger(http))
        {
            throw new AdminException(401, AdminErrors.Denied, "another machine needs a token for the metrics",
                "send one from `quil admin-token create NAME --scope read-only` as a bearer token");
        }
        http.Response.ContentType = MetricsText.ContentType;
        return http.Response.WriteAsync(metrics.Write(), Encoding.UTF8, http.RequestAborted);
    }

    HealthView HealthFor(HttpContext http) => Health() is var health && !AdminGuard.IsStranger(http) ? health
        : health with { Reasons = health.Ready ? [] : ["not ready; a token shows why"], Issues = [] };

    HealthView Health()
    {
        var status = context.Feed.Status;
        var reasons = new List<string>(context.NotReady());
        if (status is null)
            reasons.Add("starting");
        var issues = status?.Health?.Issues ?? [];
        reasons.AddRange(issues.Where(static issue => issue.IsFault).Select(static issue => issue.Message));
        return new HealthView(reasons.Count == 0, reasons, status?.Phase ?? NodePhase.Starting) { Issues = issues };
    }
}
