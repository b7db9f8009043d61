using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for dashboard sessions.</summary>
static class SessionRoutes
{
    public static readonly FlagParameter Bound = new(
        "bound", "The cookie counts only together with `csrf` in the header x-quil-csrf, as it does for any browser.");

    public static readonly AdminRoute<DashboardLinkView> CreateLink = new(
        "POST session/token", "Create a single-use dashboard link, valid for 24 hours", AdminJson.Default);

    public static readonly AdminRoute<SessionRequest, SessionView> Open = new(
        "POST session", "Exchange a dashboard or admin token for a 12-hour session cookie", AdminJson.Default)
    { Right = AdminRight.Anonymous, RequiredFields = ["token"], Parameters = [Bound] };

    public static readonly AdminRoute<SessionView> Close = new(
        "DELETE session", "Delete the caller's session cookie", AdminJson.Default)
    { Right = AdminRight.Anonymous };

    public static readonly AdminRoute<SessionView> Get = new(
        "GET session", "Get the caller's session", AdminJson.Default)
    { Right = AdminRight.Anonymous, Remark = "Without one, `csrf` is empty." };
}
