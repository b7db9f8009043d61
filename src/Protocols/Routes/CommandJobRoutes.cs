using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the jobs of WASI commands.</summary>
static class CommandJobRoutes
{
    public static readonly AdminRoute<CommandJobRequest, AppJobView> Start = new(
        "POST jobs", "Run a WASI command for each object", AppJobJson.Default)
    {
        Commands = "quil app job run",
        RequiredFields = ["name", "module", "over", "out"],
        RequestBytesMax = (TaskLimits.ModuleBytesMax / 3 * 4) + (1 << 20),
        IsLongRunning = true,
    };

    public static readonly AdminRoute<ItemList<AppJobView>> List = new(
        "GET jobs", "List the jobs of commands", AppJobJson.Default)
    { Commands = "quil app job ls", Right = AdminRight.Read };

    public static readonly AdminRoute<AppJobView> Get = new(
        "GET jobs/{job}", "Get a command's job", AppJobJson.Default)
    { Commands = "quil app job show", Parameters = [AppJobRoutes.Job] };

    public static readonly AdminRoute<AppJobView> Cancel = new(
        "POST jobs/{job}/cancel", "Cancel a command's job", AppJobJson.Default)
    { Commands = "quil app job cancel", Parameters = [AppJobRoutes.Job] };
}
