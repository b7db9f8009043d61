using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the calls of apps, with their logs and receipts.</summary>
static class AppCallRoutes
{
    const long WeekMinutes = 7 * TimeSpan.MinutesPerDay;

    public static readonly NumberParameter Seconds = new("seconds", "The greatest age of a line.", Max: int.MaxValue);
    public static readonly RouteParameter Until = new("until", "The latest time of a line, as a timestamp.");

    public static readonly RouteParameter Grep = new("grep", "Only the lines that contain this text, in any case.")
    { IsPrivate = true };

    public static readonly NumberParameter Minutes = new(
        "minutes", "How far back the points reach.", Min: 1, Max: WeekMinutes, Default: WeekMinutes);

    public static readonly RouteParameter Call = new("call", "Only the lines of this call.");

    public static readonly RouteParameter Part = new("part",
        "The app's own `output`, which is the default, its `requests`, only the slow and failed ones (`problems`), or "
        + "`all` lines.")
    { Values = [LogParts.Output, LogParts.Requests, LogParts.Problems, LogParts.All] };

    public static readonly RouteParameter Cursor = new(
        "cursor", "From the previous page. Without a cursor or a filter, the page has the newest lines.");

    public static readonly NumberParameter Limit = new("limit",
        "A page ends with the call that reaches this many lines.", Min: 1, Max: AppLogQuery.LimitMax, Default: 100);

    public static readonly RouteParameter Path = new("path", "Sends an HTTP event with this path and query.")
    { IsPrivate = true };

    public static readonly RouteParameter Method = new(
        "method", "The method of that event. Default: GET, or POST with a body.");

    public static readonly RouteParameter CallId = new("call", "The call's id.");

    public static readonly AdminRoute<AppLogPageView> ReadLog = new(
        "GET apps/{app}/logs", "Read an app's log from all members", AppViewJson.Default)
    {
        Commands = "quil app logs",
        Parameters = [AppRoutes.App, Seconds, Until, Grep, Call, AppProcessRoutes.Service, Part, Cursor, Limit],
        Right = AdminRight.ReadOrDeploy,
    };

    public static readonly AdminRoute<AppMetricsView> ReadMetrics = new(
        "GET apps/{app}/metrics", "Read an app's use, percentiles and slowest paths", AppMetricsJson.Default)
    { Commands = "quil app metrics", Parameters = [AppRoutes.App, Minutes], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<AppInvocationView> Invoke = new(
        "POST apps/{app}/invoke", "Call an app's code", AppViewJson.Default)
    {
        Commands = "quil app invoke",
        Parameters = [AppRoutes.App, Path, Method],
        Right = AdminRight.Manage,
        Accepts = ["application/octet-stream"],
        IsLongRunning = true,
        Remark = "Without these parameters the body is a JSON event, unless the app exports `fetch` but no "
            + "`handler`. A failed call also has status 200; see `outcome`.",
        IsDataAccess = true,
    };

    public static readonly AdminRoute<AppVerificationView> Verify = new(
        "POST app-calls/{call}/verify", "Replay a call and compare it with its receipt", AppReceiptJson.Default)
    { Commands = "quil app verify", Parameters = [CallId], IsDataAccess = true };
}
