using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Audit;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the audit log.</summary>
static class AuditRoutes
{
    public static readonly RouteParameter Kind = new("kind", "Only this log.") { Values = AuditKinds.All };
    public static readonly RouteParameter Principal = new("principal", "A part of the caller's name or access key id.");
    public static readonly RouteParameter Action = new("action", "A part of the action.");
    public static readonly RouteParameter Resource = new("resource", "A part of the resource.");
    public static readonly RouteParameter Source = new("source", "A part of the client's address.");
    public static readonly RouteParameter Since = new("since", "The earliest time, in RFC 3339 format.");
    public static readonly RouteParameter Until = new("until", "The latest time, in RFC 3339 format.");
    public static readonly NumberParameter Limit = NumberParameter.Limit("limit", max: 10_000, absent: 100);

    public static readonly AdminRoute<AuditPageView> Search = new(
        "GET audit", "Search the audit logs of all members", AuditJson.Default)
    {
        Right = AdminRight.Read,
        Commands = "quil audit",
        Parameters = [Kind, Principal, Action, Resource, Source, Since, Until, Limit],
        IsLongRunning = true,
    };

    public static readonly AdminRoute<ItemList<AuditCheckView>> Verify = new(
        "GET audit/verify", "Compare the audit logs of all members with their committed hashes", AuditJson.Default)
    { Commands = "quil audit verify", Parameters = [Since], IsLongRunning = true, Right = AdminRight.Read };
}
