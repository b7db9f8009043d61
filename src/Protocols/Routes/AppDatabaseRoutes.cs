using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the databases of process apps. Every member serves all of them.</summary>
static class AppDatabaseRoutes
{
    public const string FileType = "application/vnd.sqlite3";

    public static readonly RouteParameter At = new(
        "at", "A time in RFC 3339, or position:NUMBER. The last replicated state at or before it counts.");

    public static readonly RouteParameter Before = new(
        "before", "The first time or position:NUMBER that must stay restorable; by default, the newest state.");

    public static readonly RouteParameter NewApp = new("name", "The name of the new app.");

    public static readonly RouteParameter Deleted = new(
        "deleted", "The app's name for the data that it had last, or a name from the list of databases or volumes.");

    public static readonly RouteParameter As = new("as", "Another name than that of its app.");

    public static readonly AdminRoute<AppDatabaseView> Undelete = new(
        "POST deleted-data/{deleted}/undelete", "Bring back the data of a removed app", AppDatabaseJson.Default)
    { Commands = "quil app undelete", Parameters = [Deleted, As] };

    public static readonly AdminRoute<AppDatabasePageView> List = new(
        "GET databases", "List the databases of apps", AppDatabaseJson.Default)
    { Commands = "quil app db ls", Parameters = [AppRoutes.Cursor], Right = AdminRight.Read };

    public static readonly AdminRoute<AppDatabaseView> Get = new(
        "GET apps/{app}/database", "Get a database's primary, size and history", AppDatabaseJson.Default)
    { Commands = "quil app db show", Parameters = [AppRoutes.App], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute Export = new("GET apps/{app}/database/file", "Download a database")
    {
        Commands = "quil app db export",
        Parameters = [AppRoutes.App, At],
        Right = AdminRight.Manage,
        Produces = [FileType],
        IsLongRunning = true,
        IsDataAccess = false,
    };

    public static readonly AdminRoute<AppDatabaseChangeView> Import = new(
        "PUT apps/{app}/database/file", "Replace a database, and restart its app", AppDatabaseJson.Default)
    {
        Commands = "quil app db import",
        Parameters = [AppRoutes.App],
        Accepts = [FileType],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppDatabaseChangeView> Restore = new(
        "POST apps/{app}/database/restore", "Restart an app on its data of an earlier time", AppDatabaseJson.Default)
    {
        Commands = "quil app db restore",
        Parameters = [AppRoutes.App, At.Required()],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppChangeView> Branch = new(
        "POST apps/{app}/database/branches/{name}", "Copy an app with its database", AppViewJson.Default)
    {
        Commands = "quil app db branch",
        Parameters = [AppRoutes.App, NewApp, At, AppRoutes.Detach],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppHistoryView> Prune = new(
        "DELETE apps/{app}/database/history", "Delete a database's older history", AppDatabaseJson.Default)
    {
        Commands = "quil app db prune",
        Parameters = [AppRoutes.App, Before],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly LinesRoute<SqlEvent> Sql = new(
        "POST apps/{app}/database/sql", "Run SQL on a database's primary", AppDatabaseJson.Default)
    {
        Commands = "quil app db shell",
        Parameters = [AppRoutes.App],
        Right = AdminRight.Manage,
        Accepts = [RouteBody.Json<SqlRequest>() with { RequiredFields = ["sql"] }],
        IsLongRunning = true,
        Remark = "Each line is sent after the commits before it are replicated.",
    };
}
