using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that show and raise the network's level.</summary>
sealed class UpgradeEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "upgrade";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        UpgradeRoutes.Get.Handle(_ => AnswerAsync(new GetUpgrade())),
        UpgradeRoutes.Finish.Handle(FinishAsync),
    ];

    async Task<UpgradeView> FinishAsync(HttpContext http)
    {
        var asked = await UpgradeRoutes.Finish.ReadAsync(http);
        var without = asked?.Without ?? [];
        if ((asked is null && http.Request.ContentLength > 0) || without.Any(string.IsNullOrWhiteSpace))
            throw AdminException.BadRequest("""the body must be empty, or JSON such as {"without":["n3"]}""");
        return await AnswerAsync(new FinishUpgrade([.. without.Select(static name => name.Trim())]));
    }

    async Task<UpgradeView> AnswerAsync(object request)
    {
        return await context.Actors.Upgrade.Ask<object>(request, context.AskTimeout) switch
        {
            UpgradeView { Members.Count: > 0 } known => known,
            UpgradeRefusal refusal => throw (refusal.IsUnknownMember
                ? AdminException.NotFound(refusal.Message, refusal.Remedy)
                : new AdminException(409, AdminErrors.Conflict, refusal.Message, refusal.Remedy)),
            _ => throw new AdminException(
                503, AdminErrors.Unavailable, "the node is still loading the chain", "try again in a second"),
        };
    }
}
