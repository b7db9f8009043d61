using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for admin tokens.</summary>
static class AdminTokenRoutes
{
    /// <summary>A response header of every route: the text that announces the end of the caller's token.</summary>
    public const string WarningHeader = "x-quil-token-warning";

    public static readonly RouteParameter Name = new("name", "The token's name.");

    public static readonly AdminRoute<CallerView> GetCaller = new(
        "GET caller", "Get the caller's name and scope", AdminTokenViewJson.Default)
    { Commands = "quil login", Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<ItemList<AdminTokenView>> List = new(
        "GET admin-tokens", "List admin tokens", AdminTokenViewJson.Default)
    { Commands = "quil admin-token ls", Right = AdminRight.Read };

    public static readonly AdminRoute<CreateAdminTokenRequest, AdminTokenView> Create = new(
        "POST admin-tokens", "Create an admin token", AdminTokenViewJson.Default)
    { Commands = "quil admin-token create", RequiredFields = ["name", "scope", "seconds"], Statuses = [201] };

    public static readonly AdminRoute<AdminTokenView> Revoke = new(
        "DELETE admin-tokens/{name}", "Revoke an admin token", AdminTokenViewJson.Default)
    { Commands = "quil admin-token revoke", Parameters = [Name] };
}
