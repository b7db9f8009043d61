using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the volumes of process apps. Every member serves all of them.</summary>
static class AppVolumeRoutes
{
    public const string FileType = "application/x-tar";

    public static readonly RouteParameter Path = new(
        "path", "The folder, as the app sees it, that is the root of the tar file; by default /, the whole volume.");

    public static readonly FlagParameter SkipLost = new(
        "skipLost", "Whether to leave out the changes that no member has any more.");

    public static readonly AdminRoute<AppDatabasePageView> List = new(
        "GET volumes", "List the volumes of apps", AppDatabaseJson.Default)
    { Commands = "quil app volume ls", Parameters = [AppRoutes.Cursor], Right = AdminRight.Read };

    public static readonly AdminRoute<AppDiskView> Disk = new(
        "GET app-disk", "List each app's files, history, cache and images on this node", AppDatabaseJson.Default)
    { Commands = "quil app disk", Right = AdminRight.Read };

    public static readonly AdminRoute<AppDatabaseView> Get = new(
        "GET apps/{app}/volume", "Get a volume's primary, standby, size and history", AppDatabaseJson.Default)
    { Commands = "quil app volume show", Parameters = [AppRoutes.App], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute Export = new(
        "GET apps/{app}/volume/files", "Download a volume as a tar file, with an empty NAME.lost for each lost file")
    {
        Commands = "quil app volume export",
        Parameters = [AppRoutes.App, AppDatabaseRoutes.At, Path],
        Right = AdminRight.Manage,
        Produces = [FileType],
        IsLongRunning = true,
        IsDataAccess = false,
    };

    public static readonly AdminRoute<AppDatabaseChangeView> Import = new(
        "PUT apps/{app}/volume/files", "Replace a volume's files, and restart its app", AppDatabaseJson.Default)
    {
        Commands = "quil app volume import",
        Parameters = [AppRoutes.App, Path],
        Right = AdminRight.Manage,
        Accepts = [FileType],
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppDatabaseChangeView> Restore = new(
        "POST apps/{app}/volume/restore", "Restart an app on its files of an earlier time", AppDatabaseJson.Default)
    {
        Commands = "quil app volume restore",
        Parameters = [AppRoutes.App, AppDatabaseRoutes.At.Required()],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppDatabaseChangeView> Rescue = new(
        "POST apps/{app}/volume/rescue", "Restart an app on the end of a damaged history", AppDatabaseJson.Default)
    {
        Commands = "quil app volume rescue",
        Parameters = [AppRoutes.App, AppDatabaseRoutes.At, SkipLost],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppChangeView> Branch = new(
        "POST apps/{app}/volume/branches/{name}", "Copy an app with its volume", AppViewJson.Default)
    {
        Commands = "quil app volume branch",
        Parameters = [AppRoutes.App, AppDatabaseRoutes.NewApp, AppDatabaseRoutes.At, AppRoutes.Detach],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppHistoryView> Prune = new(
        "DELETE apps/{app}/volume/history", "Delete a volume's older history", AppDatabaseJson.Default)
    {
        Commands = "quil app volume prune",
        Parameters = [AppRoutes.App, AppDatabaseRoutes.Before],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };
}
