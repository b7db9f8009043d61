using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for builds on members, and for the settings of an app that its deploys keep.</summary>
static class AppBuildRoutes
{
    public const long SourceBytesMax = 256 << 20;
    public const string ComposeType = "application/yaml";

    /// <summary>On the apps' ports. An app's name follows.</summary>
    public const string GitPath = "/.quil/git/", HookPath = "/.quil/hooks/";

    public static readonly RouteParameter Build = new("build", "The build's number.");
    public static readonly RouteParameter Domain = new("domain", "A host name, or a URL that has it.");

    public static readonly RouteParameter Page = new("page", "The occasion for which it is shown.")
    { Values = [AppPages.Error, AppPages.Maintenance] };

    public static readonly RouteParameter RedirectTo = new(
        "redirectTo", "A host name or URL to which the domain is redirected, instead of serving the app.");

    public static readonly NumberParameter After = new("after", "`next` of the previous page.", 0, int.MaxValue, 0);

    public static readonly RouteParameter Flag = new(
        "flag", "An option of `quil app deploy`, such as `--public` or `--volume=/data`.")
    { IsRepeated = true };

    public static readonly AdminRoute<ItemList<BuildView>> Latest = new(
        "GET builds", "List the newest build of the 20 apps that were built last", BuildViewJson.Default)
    { Right = AdminRight.Read };

    public static readonly AdminRoute<DraftsView> Drafts = new(
        "GET drafts", "List the apps that are not deployed yet", BuildViewJson.Default)
    { Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<BuildView>> List = new(
        "GET apps/{app}/builds", "List an app's builds, the newest first", BuildViewJson.Default)
    { Commands = "quil app builds ls", Parameters = [AppRoutes.App], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<BuildView> Submit = new(
        "POST apps/{app}/builds", "Have a member build and deploy an app", BuildViewJson.Default)
    {
        Commands = "quil app deploy",
        Parameters = [AppRoutes.App, Flag, AppRoutes.Project],
        Right = AdminRight.Deploy,
        Accepts = ["application/gzip", ComposeType],
        IsLongRunning = true,
        Remark = "The body is a tar archive of the source, a Compose file, or empty with the flag `--image`.",
    };

    public static readonly AdminRoute<BuildLogView> ReadLog = new(
        "GET apps/{app}/builds/{build}/log", "Read a build's log, waiting briefly for more", BuildViewJson.Default)
    { Commands = "quil app builds log", Parameters = [AppRoutes.App, Build, After], Right = AdminRight.Deploy };

    public static readonly AdminRoute<BuildView> Cancel = new(
        "POST apps/{app}/builds/{build}/cancel", "Cancel a build", BuildViewJson.Default)
    { Commands = "quil app builds cancel", Parameters = [AppRoutes.App, Build], Right = AdminRight.Deploy };

    public static readonly AdminRoute<BuildView> Repeat = new(
        "POST apps/{app}/builds/{build}/repeat", "Build the same source again", BuildViewJson.Default)
    { Commands = "quil app builds repeat", Parameters = [AppRoutes.App, Build, Flag], Right = AdminRight.Deploy };

    public static readonly AdminRoute<BuildView> Approve = new(
        "POST apps/{app}/builds/{build}/approve", "Repeat a held build, and allow its gains", BuildViewJson.Default)
    { Commands = "quil app approve", Parameters = [AppRoutes.App, Build], Right = AdminRight.Manage };

    public static readonly AdminRoute<SourceView> GetSource = new(
        "GET apps/{app}/source", "Get the settings of an app's builds and previews", BuildViewJson.Default)
    { Commands = "quil app source", Parameters = [AppRoutes.App], Right = AdminRight.Manage };

    public static readonly AdminRoute<SourceChange, SourceView> ChangeSource = new(
        "POST apps/{app}/source", "Change the settings of an app's builds and previews", BuildViewJson.Default)
    { Commands = "quil app source", Parameters = [AppRoutes.App], RequestBytesMax = 512 << 10 };

    public static readonly AdminRoute<SecretsRequest, AppChangeView> SetSecrets = new(
        "POST apps/{app}/secrets", "Set several secrets with one rollout", BuildViewJson.Default, AppViewJson.Default)
    {
        Parameters = [AppRoutes.App, AppRoutes.Detach, AppRoutes.DiscardFiles],
        Right = AdminRight.Deploy,
        RequestBytesMax = 128 << 10,
        RequiredFields = ["values"],
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AccessChange, AppChangeView> ChangeAccess = new(
        "POST apps/{app}/access", "Make an app public or private, or change its outbound access",
        BuildViewJson.Default, AppViewJson.Default)
    {
        Commands = "quil app access",
        Parameters = [AppRoutes.App, AppRoutes.Detach, AppRoutes.DiscardFiles],
        Right = AdminRight.Manage,
        IsLongRunning = true,
        Remark = "It adds a version with the files of the live one, and runs no release command.",
    };

    public static readonly AdminRoute<AppChangeView> AddDomain = new(
        "PUT apps/{app}/domains/{domain}", "Serve an app under a further host name", AppViewJson.Default)
    { Commands = "quil app domain add", Parameters = [AppRoutes.App, Domain, RedirectTo], IsLongRunning = true };

    public static readonly AdminRoute<AppChangeView> RemoveDomain = new(
        "DELETE apps/{app}/domains/{domain}", "Remove a host name that was added", AppViewJson.Default)
    { Commands = "quil app domain rm", Parameters = [AppRoutes.App, Domain], IsLongRunning = true };

    public static readonly AdminRoute<AppChangeView> BeginMaintenance = new(
        "PUT apps/{app}/maintenance", "Show visitors a maintenance page, while the app runs on", AppViewJson.Default)
    {
        Commands = "quil app maintenance on",
        Parameters = [AppRoutes.App],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppChangeView> EndMaintenance = new(
        "DELETE apps/{app}/maintenance", "Let visitors reach an app again", AppViewJson.Default)
    {
        Commands = "quil app maintenance off",
        Parameters = [AppRoutes.App],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppPageRequest, AppChangeView> SetPage = new(
        "POST apps/{app}/pages/{page}", "Replace an app's error or maintenance page",
        BuildViewJson.Default, AppViewJson.Default)
    {
        Commands = "quil app page set",
        Parameters = [AppRoutes.App, Page],
        // JSON may escape each character.
        RequestBytesMax = 7 * AppPages.BytesMax,
        RequiredFields = ["html"],
        Right = AdminRight.Manage,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AppChangeView> RemovePage = new(
        "DELETE apps/{app}/pages/{page}", "Return to the node's error or maintenance page", AppViewJson.Default)
    {
        Commands = "quil app page rm",
        Parameters = [AppRoutes.App, Page],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<PasswordView> NewPassword = new(
        "POST apps/{app}/password", "Put an app behind a new password", BuildViewJson.Default)
    {
        Commands = "quil app password new",
        Parameters = [AppRoutes.App],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppChangeView> RemovePassword = new(
        "DELETE apps/{app}/password", "Remove an app's password", AppViewJson.Default)
    {
        Commands = "quil app password rm",
        Parameters = [AppRoutes.App],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppChangeView> Unseal = new(
        "POST apps/{app}/unseal", "Let a branch's next deploys reach beyond its data", AppViewJson.Default)
    { Commands = "quil app unseal", Parameters = [AppRoutes.App], IsLongRunning = true };
}
