using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that show and raise the network's level.</summary>
sealed class UpgradeEndpoints(AdminContext context) : ICommandPalette
{
    const int BodyBytesMax = 32 << 10;

    public string Name => "upgrade";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil upgrade", "upgrade", http => AnswerAsync(http, new GetUpgrade())),
        new("quil upgrade finish", HttpMethods.Post, "upgrade/finish", FinishAsync),
    ];

    async Task FinishAsync(HttpContext http)
    {
        var asked = await AdminReply.ReadAsync(http, UpgradeJson.Default.FinishUpgradeRequest, BodyBytesMax);
        var without = asked?.Without ?? [];
        if ((asked is null && http.Request.ContentLength > 0) || without.Any(string.IsNullOrWhiteSpace))
            throw AdminException.BadRequest("""the body must be empty, or JSON such as {"without":["n3"]}""");
        await AnswerAsync(http, new FinishUpgrade([.. without.Select(static name => name.Trim())]));
    }

    async Task AnswerAsync(HttpContext http, object request)
    {
        var view = await context.Actors.Upgrade.Ask<object>(request, context.AskTimeout) switch
        {
            UpgradeView { Members.Count: > 0 } known => known,
            UpgradeRefusal refusal => throw (refusal.IsUnknownMember
                ? AdminException.NotFound(refusal.Message, refusal.Remedy)
                : new AdminException(409, AdminErrors.Conflict, refusal.Message, refusal.Remedy)),
            _ => throw new AdminException(
                503, AdminErrors.Unavailable, "the node is still loading the chain", "try again in a second"),
        };
        await AdminReply.JsonAsync(http, view, UpgradeJson.Default.UpgradeView);
    }
}
