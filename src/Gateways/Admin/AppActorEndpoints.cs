using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The admin routes that read and move the state of an app's actors, without running its code.</summary>
sealed class AppActorEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app-actor";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        context.AppRoute("quil app actor ls", HttpMethods.Get, "apps/{app}/actors", ListAsync),
        context.AppRoute("quil app actor show|export", HttpMethods.Get, "apps/{app}/actors/state", ExportAsync),
        context.AppRoute("quil app actor import", HttpMethods.Put, "apps/{app}/actors/state", ImportAsync),
        context.AppRoute("quil app actor rm", HttpMethods.Delete, "apps/{app}/actors", RemoveAsync),
    ];

    static ActorSelection SelectionOf(HttpContext http)
    {
        var query = http.Request.Query;
        return new(query["class"], query["id"], (string?)query["after"] is { } after ? ActorKey.Parse(after) : null);
    }

    static bool IsSet(HttpContext http, string name) => (string?)http.Request.Query[name] is { } text
        && (bool.TryParse(text, out var flag) ? flag : throw Input.Wrong($"{name} '{text}'", "true or false"));

    async Task ListAsync(HttpContext http, AppPlatform platform)
    {
        var page = await AskAsync<ActorSummary>(http, ActorCalls.List(AppRoutes.Name(http), SelectionOf(http)));
        var items = page.Items.Select(one => new AppActorView(one.Actor.Class, one.Actor.Id, one.Keys, one.Bytes,
            Instant.FromUnixMilliseconds(one.Changed), one.Alarm is { } at ? Instant.FromUnixMilliseconds(at) : null));
        await AdminReply.JsonAsync(http, new([.. items], page.Next?.ToString()), AppActorJson.Default.AppActorPageView);
    }

    async Task ExportAsync(HttpContext http, AppPlatform platform)
    {
        var page = await AskAsync<ActorDocument>(http, ActorCalls.Export(AppRoutes.Name(http), SelectionOf(http)));
        await AdminReply.JsonAsync(
            http, new(page.Items, page.Next?.ToString()), ActorDocumentJson.Default.AppActorStatePageView);
    }

    async Task ImportAsync(HttpContext http, AppPlatform platform)
    {
        var documents = ActorDocument.ParseAll(await ServiceGateway.ReadAsync(http.Request, http.RequestAborted));
        var count = 0;
        do
        {
            var step = new ActorImport(ActorAdministration.OneImport(documents.Skip(count)), IsSet(http, "replace"));
            count += (await AskAsync<ActorKey>(http, ActorCalls.Import(AppRoutes.Name(http), step))).Items.Count;
        }
        while (count < documents.Count);
        await AdminReply.JsonAsync(http, new(count), AppActorJson.Default.AppActorCountView);
    }

    async Task RemoveAsync(HttpContext http, AppPlatform platform)
    {
        var (which, count) = (SelectionOf(http), 0);
        if (which.Class is null || IsSet(http, "all") == which.Id is not null)
            throw AdminException.BadRequest("pass class, and either id or all=true");
        do
        {
            var step = await AskAsync<ActorKey>(http, ActorCalls.Remove(AppRoutes.Name(http), which));
            (which, count) = (which with { After = step.Next }, count + step.Items.Count);
        }
        while (which.After is not null);
        await AdminReply.JsonAsync(http, new(count), AppActorJson.Default.AppActorCountView);
    }

    async Task<ActorBatch<T>> AskAsync<T>(HttpContext http, Call call)
        => ActorCalls.Read<ActorBatch<T>>(await context.Services!.AskAsync(call, http.RequestAborted));
}
