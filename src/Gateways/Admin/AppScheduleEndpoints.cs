using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The handlers of <see cref="AppScheduleRoutes"/>.</summary>
sealed class AppScheduleEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app-schedule";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppScheduleRoutes.List.Handle(context, async (http, _)
            => new ItemList<AppScheduleView>(await AskAsync(http, AppSchedules.List(AppRequests.Name(http))))),
        AppScheduleRoutes.Start.Handle(context, (http, _) => StartAsync(http)),
    ];

    async Task<AppScheduleView> StartAsync(HttpContext http)
    {
        var request = await AppBuildEndpoints.ReadPrivateAsync(AppScheduleRoutes.Start, http);
        var started = (await AskAsync(http, AppSchedules.Start(AppRequests.Name(http), request.Schedule)))[0];
        AuditedRequest.Of(http).Note($"schedule={started.Number}");
        return started;
    }

    async Task<AppScheduleView[]> AskAsync(HttpContext http, Call call)
    {
        await context.Services!.RequireLevelAsync(ChainLevel.Defaults, "this command", http.RequestAborted);
        return [.. AppSchedules.Read(await context.Services.AskAsync(call, http.RequestAborted))
            .Select(static one => AppProcessViews.ScheduleOf(one.State) with { Number = one.Number })];
    }
}
