using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for apps, their versions and their secrets.</summary>
static class AppRoutes
{
    public static readonly RouteParameter Cursor = new("cursor", "`next` of the previous page.");
    public static readonly RouteParameter App = new("app", "The app's name.");

    public static readonly FlagParameter WithData = new(
        "withData", "Deletes its data too. Required if its actors have state, which cannot be brought back.");

    public static readonly FlagParameter Purge = new(
        "purge", "Deletes its data for good, and also what was deleted earlier under this name.");

    public static readonly NumberParameter Version = new(
        "version", "Default: the version that the live one replaced.", Min: 1, Max: int.MaxValue);

    public static readonly FlagParameter Detach = new(
        "detach", "For a process app, responds with `rollout` instead of waiting for the new instances.");

    public static readonly FlagParameter DiscardFiles = new(
        "discardFiles", "Required if the change discards files that a process app has outside its volumes.");

    public static readonly FlagParameter AdoptData = new(
        "adoptData", "Required if the app would get the data that a removed app of its name has left.");

    public static readonly RouteParameter Project = new(
        "project", "A hash by which the client recognizes its project. The version keeps it.")
    { IsRepeated = true };

    public static readonly RouteParameter Access = new(
        "access", "For a static site, replaces `http.public`. `kept` repeats the last choice, or else is private.")
    { Values = [SiteAccess.Public, SiteAccess.Private, SiteAccess.Kept] };

    public static readonly RouteParameter Secret = new("name", "The secret's name.");

    public static readonly AdminRoute<AppPageView> List = new("GET apps", "List apps", AppViewJson.Default)
    { Commands = "quil app ls", Parameters = [Cursor], Right = AdminRight.ReadOrManage };

    public static readonly RouteParameter Outbound = new(
        "outbound", "An origin, `*`, `none` or `default`. It overrides app.conf, also in later deploys.")
    { IsRepeated = true };

    public static readonly AdminRoute<AppChangeView> Deploy = new("POST apps", "Deploy an app", AppViewJson.Default)
    {
        Right = AdminRight.Deploy,
        Commands = "quil app deploy",
        Parameters = [Outbound, Access, DiscardFiles, AdoptData, Project],
        Accepts = ["application/zip"],
        IsLongRunning = true,
        Remark = "The archive has `app.conf` at its root. The node does not run `build`.",
    };

    public static readonly AdminRoute<AppDetailView> Get = new(
        "GET apps/{app}", "Get an app's settings, versions and nodes", AppViewJson.Default)
    { Commands = "quil app show", Parameters = [App], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<AppChangeView> Delete = new(
        "DELETE apps/{app}", "Delete an app", AppViewJson.Default)
    {
        Commands = "quil app rm",
        Parameters = [App, WithData, Purge, DiscardFiles],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppChangeView> Rollback = new(
        "POST apps/{app}/rollback", "Make another version live", AppViewJson.Default)
    {
        Commands = "quil app rollback",
        Parameters = [App, Version, Detach, DiscardFiles],
        IsLongRunning = true,
        Right = AdminRight.Deploy,
    };

    public static readonly RouteParameter Source = new("source", "The app whose code is taken.");

    public static readonly NumberParameter SourceVersion = new(
        "sourceVersion", "Default: the live version of that app.", Min: 1, Max: int.MaxValue);

    public static readonly FlagParameter WithSettings = new("withSettings", "Also takes its vars and schedules.");

    public static readonly AdminRoute<AppChangeView> Promote = new(
        "POST apps/{app}/promotions/{source}", "Deploy the code of another app, without a build", AppViewJson.Default)
    {
        Commands = "quil app promote",
        Parameters = [App, Source, SourceVersion, WithSettings, Detach, DiscardFiles],
        IsLongRunning = true,
        Right = AdminRight.Deploy,
        Remark = "A token that is confined to apps must have both.",
    };

    public static readonly AdminRoute<AppChangeView> Disable = new(
        "POST apps/{app}/disable", "Stop serving an app and pause its triggers", AppViewJson.Default)
    {
        Commands = "quil app disable",
        Parameters = [App, DiscardFiles],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppChangeView> Enable = new(
        "POST apps/{app}/enable", "Resume a disabled app", AppViewJson.Default)
    { Commands = "quil app enable", Parameters = [App], IsLongRunning = true, Right = AdminRight.Manage };

    public static readonly AdminRoute<AppChangeView> SetSecret = new(
        "PUT apps/{app}/secrets/{name}", "Set a secret", AppViewJson.Default)
    {
        Right = AdminRight.Deploy,
        Commands = "quil app secret set",
        Parameters = [App, Secret, Detach, DiscardFiles],
        Accepts = ["text/plain"],
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppChangeView> DeleteSecret = new(
        "DELETE apps/{app}/secrets/{name}", "Delete a secret", AppViewJson.Default)
    {
        Commands = "quil app secret rm",
        Parameters = [App, Secret, Detach, DiscardFiles],
        IsLongRunning = true,
        Right = AdminRight.Deploy,
    };
}
