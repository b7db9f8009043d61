using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin routes that read and move the state of an app's actors, without running its code.</summary>
sealed class AppActorEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app-actor";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppActorRoutes.List.Handle(context, ListAsync),
        AppActorRoutes.Export.Handle(context, ExportAsync),
        AppActorRoutes.Import.Handle(context, ImportAsync),
        AppActorRoutes.Delete.Handle(context, RemoveAsync),
    ];

    static ActorSelection SelectionOf(HttpContext http) => new(
        http.Query(AppActorRoutes.Class), http.Query(AppActorRoutes.Id),
        http.Query(AppActorRoutes.After) is { } after ? ActorKey.Parse(after) : null);

    static bool IsSet(HttpContext http, FlagParameter parameter) => http.Query(parameter) is { } text
        && (bool.TryParse(text, out var flag) ? flag
            : throw Input.Wrong($"{parameter.Name} '{text}'", "true or false"));

    async Task<AppActorPageView> ListAsync(HttpContext http, AppPlatform platform)
    {
        var page = await AskAsync<ActorSummary>(http, ActorCalls.List(AppRequests.Name(http), SelectionOf(http)));
        var items = page.Items.Select(one => new AppActorView(one.Actor.Class, one.Actor.Id, one.Keys, one.Bytes,
            Instant.FromUnixMilliseconds(one.Changed), one.Alarm is { } at ? Instant.FromUnixMilliseconds(at) : null));
        return new([.. items], page.Next?.ToString());
    }

    async Task<AppActorStatePageView> ExportAsync(HttpContext http, AppPlatform platform)
    {
        var page = await AskAsync<ActorDocument>(http, ActorCalls.Export(AppRequests.Name(http), SelectionOf(http)));
        return new(page.Items, page.Next?.ToString());
    }

    async Task<AppActorCountView> ImportAsync(HttpContext http, AppPlatform platform)
    {
        var documents = ActorDocument.ParseAll(await ServiceGateway.ReadAsync(http.Request, http.RequestAborted));
        var count = 0;
        do
        {
            var step = new ActorImport(
                ActorAdministration.OneImport(documents.Skip(count)), IsSet(http, AppActorRoutes.Replace));
            count += (await AskAsync<ActorKey>(http, ActorCalls.Import(AppRequests.Name(http), step))).Items.Count;
        }
        while (count < documents.Count);
        return new(count);
    }

    async Task<AppActorCountView> RemoveAsync(HttpContext http, AppPlatform platform)
    {
        var (which, count) = (SelectionOf(http), 0);
        if (which.Class is null || IsSet(http, AppActorRoutes.All) == which.Id is not null)
            throw AdminException.BadRequest("pass class, and either id or all=true");
        do
        {
            var step = await AskAsync<ActorKey>(http, ActorCalls.Remove(AppRequests.Name(http), which));
            (which, count) = (which with { After = step.Next }, count + step.Items.Count);
        }
        while (which.After is not null);
        return new(count);
    }

    async Task<ActorBatch<T>> AskAsync<T>(HttpContext http, Call call)
        => ActorCalls.Read<ActorBatch<T>>(await context.Services!.AskAsync(call, http.RequestAborted));
}
