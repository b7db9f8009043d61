using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the services of apps that run PostgreSQL.</summary>
static class AppPostgresRoutes
{
    public static readonly RouteParameter Service = new("service", "Needed if several services run PostgreSQL.");

    public static readonly AdminRoute<AppPostgresView> Get = new(
        "GET apps/{app}/postgres", "Get the image and version of PostgreSQL", AppDatabaseJson.Default)
    { Commands = "quil app postgres show", Parameters = [AppRoutes.App, Service], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<AppChangeView> Branch = new(
        "POST apps/{app}/postgres/branches/{name}", "Copy only PostgreSQL into a new app", AppViewJson.Default)
    {
        Commands = "quil app postgres upgrade",
        Parameters = [AppRoutes.App, AppDatabaseRoutes.NewApp, Service],
        IsLongRunning = true,
        Remark = "The copy is scaled to 0, and serves to try an upgrade.",
    };

    public static readonly AdminRoute<AppChangeView> Upgrade = new(
        "POST apps/{app}/postgres/upgrade", "Convert the data for a newer major version", AppViewJson.Default)
    {
        Commands = "quil app postgres upgrade",
        Parameters = [AppRoutes.App, Service, AppRoutes.Detach, AppRoutes.DiscardFiles],
        Accepts = ["multipart/form-data"],
        IsLongRunning = true,
        Remark = "The body is that of a deploy, whose stack has one service with the new image. The app is stopped "
            + "meanwhile, and a failure changes nothing.",
    };

    public static readonly AdminRoute<AppChangeView> Undo = new(
        "DELETE apps/{app}/postgres/upgrade", "Return to the data and image before the upgrade", AppViewJson.Default)
    {
        Commands = "quil app postgres upgrade",
        Parameters = [AppRoutes.App, AppRoutes.DiscardFiles],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppChangeView> ChangePassword = new(
        "POST apps/{app}/postgres/password", "Replace the generated password, and restart the app", AppViewJson.Default)
    {
        Commands = "quil app postgres password",
        Parameters = [AppRoutes.App, AppRoutes.Detach, AppRoutes.DiscardFiles],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };
}
