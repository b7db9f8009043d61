using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for apps that run as ordinary processes.</summary>
static class AppProcessRoutes
{
    /// <summary>The names of the parts of <see cref="Deploy"/>.</summary>
    public const string BuildPart = "build", SitePart = "site";

    public const int RequestBytesMax = 2 << 20;

    public static readonly RouteParameter Rollout = new("rollout", "`rollout` of a change.");
    public static readonly RouteParameter Step = new("step", "Waits up to a second while the rollout is at this step.");
    public static readonly RouteParameter RunId = new("run", "`run` of the command's first event.");
    public static readonly RouteParameter Instance = new("instance", "The name of a one-off command, such as `run.1`.");
    public static readonly RouteParameter Target = new("target", "A service and its port, such as `db:5432`.");

    public static readonly RouteParameter Service = new(
        "service", "A service of a stack. As a filter, also a process type or an instance.");

    public static readonly RouteParameter Pool = new(
        "pool", "A pool of hosts, or `members`. Later deploys keep it. Only the scope `all` may change it.");

    public static readonly AdminRoute<ProcessBuild, AppCheckView> Check = new(
        "POST app-builds/check", "Check a build of a process app", AppViewJson.Default, ProcessBuildJson.Default)
    {
        Right = AdminRight.Deploy,
        Commands = "quil app deploy",
        Parameters = [Pool, AppRoutes.DiscardFiles, AppRoutes.AdoptData],
        RequestBytesMax = RequestBytesMax,
        RequiredFields = ["name", "process"],
        IsLongRunning = true,
        Remark = "It changes nothing. The list of archives may still be empty.",
    };

    public static readonly AdminRoute<AppChangeView> Deploy = new(
        "POST app-builds", "Deploy a build of a process app", AppViewJson.Default)
    {
        Right = AdminRight.Deploy,
        Commands = "quil app deploy",
        Parameters = [AppRoutes.Detach, Pool, AppRoutes.DiscardFiles, AppRoutes.AdoptData, AppRoutes.Project],
        Accepts = ["multipart/form-data"],
        IsLongRunning = true,
        Remark = "The first part, `build`, is the body of a check. An app with `site.folder` sends that folder next, "
            + "as the zip file `site`. Each missing archive follows, named by its SHA-256.",
    };

    public static readonly AdminRoute<ComposeChoices> GetChoices = new(
        "GET apps/{app}/choices", "Get the flags that the next deploy of a stack keeps", ProcessBuildJson.Default)
    { Commands = "quil app deploy", Parameters = [AppRoutes.App], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<AppRolloutView> GetRollout = new(
        "GET apps/{app}/rollouts/{rollout}", "Get the progress of a rollout", AppViewJson.Default)
    {
        Commands = "quil app deploy",
        Parameters = [AppRoutes.App, Rollout, Step],
        IsLongRunning = true,
        Right = AdminRight.ReadOrDeploy,
    };

    public static readonly AdminRoute<AppRolloutView> CancelRollout = new(
        "DELETE apps/{app}/rollouts/{rollout}", "Cancel a rollout, unless it has ended", AppViewJson.Default)
    { Commands = "quil app deploy", Parameters = [AppRoutes.App, Rollout], Right = AdminRight.Deploy };

    public static readonly AdminRoute<AppInstancesView> ListInstances = new(
        "GET apps/{app}/instances", "List the instances and services of a process app", AppViewJson.Default)
    { Commands = "quil app ps", Parameters = [AppRoutes.App, Service], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<AppChangeView> Restart = new(
        "POST apps/{app}/restart", "Replace the instances of a process app", AppViewJson.Default)
    {
        Commands = "quil app restart",
        Parameters = [AppRoutes.App, AppRoutes.Detach, AppRoutes.DiscardFiles],
        IsLongRunning = true,
        Right = AdminRight.Deploy,
    };

    public static readonly AdminRoute<AppMoveRequest, AppChangeView> Move = new(
        "POST apps/{app}/move", "Move a process app to another pool", AppViewJson.Default)
    {
        Commands = "quil app move",
        Parameters = [AppRoutes.App, AppRoutes.Detach, AppRoutes.DiscardFiles],
        RequiredFields = ["pool"],
        IsLongRunning = true,
        Remark = "It is a rollout of the live version. If that fails, the app stays where it is.",
    };

    public static readonly AdminRoute<AppServiceView> RestartService = new(
        "POST apps/{app}/services/{service}/restart", "Begin to restart one service of a stack", AppViewJson.Default)
    {
        Commands = "quil app restart",
        Parameters = [AppRoutes.App, Service],
        Statuses = [202],
        Right = AdminRight.Deploy,
        Remark = "The response is the service just before the restart, which changes its `started`.",
    };

    public static readonly AdminRoute<AppChangeView> DisableService = new(
        "POST apps/{app}/services/{service}/disable", "Begin to stop one service of a stack", AppViewJson.Default)
    {
        Commands = "quil app disable",
        Parameters = [AppRoutes.App, Service],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppChangeView> EnableService = new(
        "POST apps/{app}/services/{service}/enable", "Begin to start a disabled service", AppViewJson.Default)
    {
        Commands = "quil app enable",
        Parameters = [AppRoutes.App, Service],
        IsLongRunning = true,
        Right = AdminRight.Manage,
    };

    public static readonly AdminRoute<AppScaleRequest, AppChangeView> Scale = new(
        "POST apps/{app}/scale", "Set the number of instances", AppViewJson.Default)
    {
        Commands = "quil app scale",
        Parameters = [AppRoutes.App, AppRoutes.DiscardFiles],
        Right = AdminRight.Manage,
        RequiredFields = ["counts"],
        IsLongRunning = true,
        Remark = "The response does not wait for new instances to become ready.",
    };

    public static readonly LinesRoute<AppRunEvent> Run = new(
        "POST apps/{app}/runs", "Run a one-off command", AppViewJson.Default)
    {
        Commands = "quil app run",
        Parameters = [AppRoutes.App],
        Right = AdminRight.Manage,
        Accepts = [RouteBody.Json<AppRunRequest>() with { RequiredFields = ["command"] }],
        Remark = "Closing the connection stops the command.",
    };

    public static readonly AdminRoute<AppDetachRequest, AppCommandView> Detach = new(
        "POST apps/{app}/commands", "Start a one-off command that writes to the app's log", AppViewJson.Default)
    {
        Commands = "quil app run",
        Parameters = [AppRoutes.App],
        Right = AdminRight.Manage,
        RequestBytesMax = RequestBytesMax,
        RequiredFields = ["command"],
        IsLongRunning = true,
        Remark = "The response waits only for its start. It is never repeated.",
    };

    public static readonly AdminRoute<AppCommandView> Stop = new(
        "DELETE apps/{app}/commands/{instance}", "Begin to stop a one-off command", AppViewJson.Default)
    { Commands = "quil app stop", Parameters = [AppRoutes.App, Instance], Statuses = [202], Right = AdminRight.Manage };

    public static readonly AdminRoute Forward = new("GET apps/{app}/tunnels/{target}", "Open a TCP tunnel to an app")
    {
        Commands = "quil app forward",
        Parameters = [AppRoutes.App, Target],
        Right = AdminRight.Manage,
        Statuses = [101, 204],
        IsDataAccess = false,
        Remark = "A WebSocket with the subprotocol `quil-tcp`. Binary messages carry the bytes. An empty text message "
            + "is a half-close, and any other is an error. Close the WebSocket once both directions have ended. "
            + "Without an upgrade, it only checks the service's name. Requests with an Origin header are refused.",
    };

    public static readonly AdminRoute SendInput = new(
        "PUT apps/{app}/runs/{run}/input", "Stream the standard input of a one-off command")
    {
        Commands = "quil app run",
        Parameters = [AppRoutes.App, RunId],
        Right = AdminRight.Manage,
        Accepts = ["application/octet-stream"],
        Statuses = [204],
        IsLongRunning = true,
    };
}

/// <summary>The JSON of a build, with the conventions of the admin API.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, IgnoreReadOnlyProperties = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    UseStringEnumConverter = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ProcessBuild))]
sealed partial class ProcessBuildJson : JsonSerializerContext;
