using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for health probes and metrics.</summary>
static class ProbeRoutes
{
    public static readonly AdminRoute Live = new("GET /livez", "Check that the process runs")
    { Right = AdminRight.Public, Produces = ["text/plain"] };

    public static readonly AdminRoute Ready = new("GET /readyz", "Check that the node can serve")
    {
        Right = AdminRight.Probe,
        Produces = ["text/plain"],
        Statuses = [200, 503],
        Remark = "The body is `ok`, or one line per fault.",
    };

    public static readonly AdminRoute<HealthView> Health = new(
        "GET /healthz", "Get faults and warnings with their remedies", AdminJson.Default)
    { Right = AdminRight.Probe, Statuses = [200, 503], Remark = "At a holder or host, the body is one line." };

    public static readonly AdminRoute Metrics = new("GET /metrics", "Get metrics in the Prometheus text format")
    { Right = AdminRight.Probe, Produces = ["text/plain"] };
}
