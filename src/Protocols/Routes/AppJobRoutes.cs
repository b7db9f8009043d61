using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the jobs of apps.</summary>
static class AppJobRoutes
{
    public static readonly RouteParameter Job = new("job", "The job's id.");

    public static readonly AdminRoute<AppJobRequest, AppJobView> Start = new(
        "POST apps/{app}/jobs", "Start a job", AppJobJson.Default)
    {
        Commands = "quil app job run",
        Parameters = [AppRoutes.App],
        RequiredFields = ["over", "out"],
        RequestBytesMax = 8 << 10,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<ItemList<AppJobView>> List = new(
        "GET apps/{app}/jobs", "List an app's jobs", AppJobJson.Default)
    { Commands = "quil app job ls", Parameters = [AppRoutes.App], Right = AdminRight.Read };

    public static readonly AdminRoute<AppJobView> Get = new(
        "GET apps/{app}/jobs/{job}", "Get a job", AppJobJson.Default)
    { Commands = "quil app job show", Parameters = [AppRoutes.App, Job] };

    public static readonly AdminRoute<AppJobView> Cancel = new(
        "POST apps/{app}/jobs/{job}/cancel", "Cancel a job", AppJobJson.Default)
    { Commands = "quil app job cancel", Parameters = [AppRoutes.App, Job] };
}
