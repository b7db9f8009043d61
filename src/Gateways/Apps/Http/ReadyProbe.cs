using QuilActors.Actors.Ports;

namespace QuilActors.Gateways.Apps;

/// <summary>Tells a load balancer, on the apps' ports and under any host name, whether to send visitors here. Those
/// ports are public, so it gives no reason.</summary>
static class ReadyProbe
{
    public const string Path = "/.quil/ready";

    public static RequestDelegate Before(AdminFeed feed, RequestDelegate next) => http =>
    {
        if (http.Request.Path.Value != Path)
            return next(http);
        var isServing = !feed.IsDrained && feed.Status?.Health?.Issues.Any(HealthModel.StopsVisitors) == false;
        (http.Response.StatusCode, http.Response.ContentType) = (isServing ? 200 : 503, "text/plain");
        http.Response.Headers.CacheControl = "no-store";
        return http.Response.WriteAsync(isServing ? "ok\n" : "not ready\n", http.RequestAborted);
    };
}
