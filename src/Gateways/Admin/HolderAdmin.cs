using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin port of a standalone holder: the probes, and its state for <c>quil holder status</c>.</summary>
static class HolderAdmin
{
    public static void Map(WebApplication app, string token, bool isOpenToOthers, Func<Task<HolderProcessView>> view)
    {
        var pipeline = new AdminPipeline(
            token, false, hasCluster: false, isOpenToOthers, TimeProvider.System, NullLogger<AdminGateway>.Instance);
        pipeline.UseMiddleware(app);
        foreach (var (path, answer) in (ReadOnlySpan<(string, RequestDelegate)>)[
            ("/livez", ProbeEndpoints.LiveAsync), ("/readyz", http => ProbeAsync(http, static _ => null)),
            ("/healthz", http => ProbeAsync(http, ProblemOf))])
            app.MapGet(path, answer).AllowAnonymous().WithMetadata(new AllowAnyHost());
        app.MapGet("/api/v1/holder", async http => await http.Response.WriteAsJsonAsync(
            await ViewAsync(), HolderProcessJson.Default.HolderProcessView, null, http.RequestAborted));
        pipeline.Map(app, "", [], static _ => throw new AdminException(404, AdminErrors.NotFound,
            "this node is a holder, not a member", "use `quil holder status`, or send the request to a member"));

        async Task ProbeAsync(HttpContext http, Func<HolderProcessView, string?> check)
        {
            var problem = check(await ViewAsync());
            http.Response.StatusCode = problem is null ? 200 : 503;
            await http.Response.WriteAsync($"{problem ?? "ok"}\n", http.RequestAborted);
        }

        async Task<HolderProcessView> ViewAsync()
        {
            try
            {
                return await view();
            }
            catch (HolderDiskException)
            {
                throw new AdminException(503, AdminErrors.Unavailable, "the holder cannot read its data folder",
                    "check that its disk is mounted, then restart it");
            }
        }
    }

    // The probes need no token, so they name no paths.
    static string? ProblemOf(HolderProcessView view) => view.Problem is not null ? "the disk failed or is full"
        : view.DamagedPieces > 0 ? "pieces are damaged" : null;
}
