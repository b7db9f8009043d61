using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the state of an app's actors.</summary>
static class AppActorRoutes
{
    public static readonly RouteParameter Class = new("class", "Only actors of this class.");
    public static readonly RouteParameter Id = new("id", "Only this actor of the class.");
    public static readonly RouteParameter After = new("after", "`next` of the previous page.");
    public static readonly FlagParameter Replace = new("replace", "Overwrite actors that already have state.");
    public static readonly FlagParameter All = new("all", "Required without `id`.");

    public static readonly AdminRoute<AppActorPageView> List = new(
        "GET apps/{app}/actors", "List actors that have state", AppActorJson.Default)
    { Commands = "quil app actor ls", Parameters = [AppRoutes.App, Class, Id, After], Right = AdminRight.ReadOrManage };

    public static readonly AdminRoute<AppActorStatePageView> Export = new(
        "GET apps/{app}/actors/state", "Export the state of actors", ActorDocumentJson.Default)
    {
        Commands = "quil app actor show|export",
        Parameters = [AppRoutes.App, Class, Id, After],
        IsDataAccess = false,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppActorCountView> Import = new(
        "PUT apps/{app}/actors/state", "Import the state of actors", AppActorJson.Default)
    {
        Commands = "quil app actor import",
        Parameters = [AppRoutes.App, Replace],
        Right = AdminRight.Manage,
        Accepts = ["application/x-ndjson"],
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppActorCountView> Delete = new(
        "DELETE apps/{app}/actors", "Delete the state of actors", AppActorJson.Default)
    {
        Commands = "quil app actor rm",
        Parameters = [AppRoutes.App, Class.Required(), Id, All],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };
}
