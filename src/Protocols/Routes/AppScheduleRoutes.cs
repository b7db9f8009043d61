using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the schedules among an app's triggers.</summary>
static class AppScheduleRoutes
{
    public static readonly AdminRoute<ItemList<AppScheduleView>> List = new(
        "GET apps/{app}/schedules", "List an app's schedules", AppViewJson.Default)
    { Commands = "quil app schedule ls", Parameters = [AppRoutes.App], Right = AdminRight.Deploy };

    public static readonly AdminRoute<AppScheduleRequest, AppScheduleView> Start = new(
        "POST apps/{app}/schedules/start", "Run a schedule now", AppViewJson.Default)
    {
        Commands = "quil app schedule run",
        Parameters = [AppRoutes.App],
        Right = AdminRight.Manage,
        RequestBytesMax = 64 << 10,
        Statuses = [202],
        Remark = "The response does not wait for the run, which `runs` counts once it has ended.",
    };
}
