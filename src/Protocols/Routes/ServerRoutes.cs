using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the maintenance of servers.</summary>
static class ServerRoutes
{
    public static readonly RouteParameter Server = new("server", "A member's name or public key.");

    public static readonly AdminRoute<ItemList<ServerView>> List = new(
        "GET servers", "List the members with their versions, load, disks and round trips", ServerJson.Default)
    { Commands = "quil server ls", Right = AdminRight.Read };

    public static readonly LinesRoute<DrainView> Drain = new(
        "POST servers/{server}/drain", "Move a member's apps away, and stream the progress", ServerJson.Default)
    { Commands = "quil server drain", Parameters = [Server] };

    public static readonly AdminRoute<DrainView> Resume = new(
        "POST servers/{server}/resume", "Let a drained member run apps again", ServerJson.Default)
    { Commands = "quil server resume", Parameters = [Server] };
}
