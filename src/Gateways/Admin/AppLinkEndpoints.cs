using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The handlers of <see cref="AppLinkRoutes"/>.</summary>
sealed class AppLinkEndpoints(AdminContext context) : ICommandPalette
{
    readonly AppChangeReplies _changes = new(context);

    public string Name => "app-link";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        _changes.Handle(AppLinkRoutes.Add, (http, _) => ChangeAsync(http, ProcessCalls.Link)),
        _changes.Handle(AppLinkRoutes.Remove, (http, _) => ChangeAsync(http, ProcessCalls.Unlink)),
    ];

    async Task<AppUpdate> ChangeAsync(HttpContext http, Func<string, LinkChoice, Call> call)
    {
        var choice = new LinkChoice(
            AppRequests.OtherName(http, AppLinkRoutes.Other), http.OptionalText(AppLinkRoutes.Service));
        return AppCalls.ReadUpdate(
            await context.Services!.AskAsync(call(AppRequests.Name(http), choice), http.RequestAborted));
    }
}
