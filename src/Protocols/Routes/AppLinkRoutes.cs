using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes that let one app reach another.</summary>
static class AppLinkRoutes
{
    public static readonly RouteParameter Other = new("other", "The app that is reached.");

    public static readonly RouteParameter Service = new("service", "A service of that app, or one with a port.");

    public static readonly AdminRoute<AppChangeView> Add = new(
        "PUT apps/{app}/links/{other}", "Let an app reach another by a private name", AppViewJson.Default)
    { Commands = "quil app link add", Parameters = [AppRoutes.App, Other, Service], IsLongRunning = true };

    public static readonly AdminRoute<AppChangeView> Remove = new(
        "DELETE apps/{app}/links/{other}", "Remove a link, and end its connections", AppViewJson.Default)
    { Commands = "quil app link rm", Parameters = [AppRoutes.App, Other, Service], IsLongRunning = true };
}
