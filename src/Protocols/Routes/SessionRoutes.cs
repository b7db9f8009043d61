using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for dashboard sessions.</summary>
static class SessionRoutes
{
    public static readonly AdminRoute<DashboardLinkView> CreateLink = new(
        "POST session/token", "Create a single-use dashboard link, valid for 24 hours", AdminJson.Default);

    public static readonly AdminRoute<SessionRequest, SessionView> Open = new(
        "POST session", "Exchange a dashboard token for a 12-hour session cookie", AdminJson.Default)
    { Right = AdminRight.Anonymous, RequiredFields = ["token"] };

    public static readonly AdminRoute<SessionView> Get = new(
        "GET session", "Get the caller's session", AdminJson.Default)
    { Right = AdminRight.Anonymous, Remark = "Without one, `csrf` is empty." };
}
