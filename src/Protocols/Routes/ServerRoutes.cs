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
    { Commands = "quil server drain", Parameters = [Server, AppRoutes.DiscardFiles] };

    public static readonly AdminRoute<DrainView> Resume = new(
        "POST servers/{server}/resume", "Let a drained member run apps again", ServerJson.Default)
    { Commands = "quil server resume", Parameters = [Server] };

    public static readonly LinesRoute<DrainView> Rebalance = new("POST servers/{server}/rebalance",
        "Move apps to a member until it has its share, and stream the progress", ServerJson.Default)
    { Commands = "quil server resume", Parameters = [Server] };

    public static readonly AdminRoute<SharedSettingsView> GetSettings = new(
        "GET server-settings", "Get the shared settings, and where a server differs", ServerJson.Default)
    { Commands = "quil server settings", Right = AdminRight.Read };

    public static readonly AdminRoute<ChangeSettingsRequest, SharedSettingsView> ChangeSettings = new(
        "POST server-settings", "Change settings on all servers, which restart one at a time", ServerJson.Default)
    { Commands = "quil server set", RequestBytesMax = 64 << 10, RequiredFields = ["sets"] };
}
