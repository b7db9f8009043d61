using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the network's members.</summary>
static class MemberRoutes
{
    public static readonly RouteParameter Node = new("node", "The node's name, address or public key.");

    public static readonly AdminRoute<MembersView> List = new(
        "GET members", "List members and applicants", AdminJson.Default)
    { Commands = "quil shard members", Right = AdminRight.Read };

    public static readonly AdminRoute<MembersView> Join = new(
        "POST members/join", "Request membership for this node", AdminJson.Default)
    { Commands = "quil shard join" };

    public static readonly AdminRoute<MembersView> Pause = new(
        "POST members/pause", "Request to pause this node's membership", AdminJson.Default)
    { Commands = "quil shard pause" };

    public static readonly AdminRoute<MembersView> Resume = new(
        "POST members/resume", "Request to resume this node's membership", AdminJson.Default)
    { Commands = "quil shard resume" };

    public static readonly AdminRoute<MembersView> Leave = new(
        "POST members/leave", "Request to leave the network", AdminJson.Default)
    { Commands = "quil shard leave" };

    public static readonly AdminRoute<AdmitRequest, MembersView> Admit = new(
        "POST members/admit", "Approve an applicant", AdminJson.Default)
    { Commands = "quil shard admit", RequiredFields = ["who"], RequestBytesMax = 1 << 10 };

    public static readonly AdminRoute<MembersView> Revoke = new(
        "POST members/{node}/revoke", "Permanently exclude a node's key", AdminJson.Default)
    { Commands = "quil shard revoke", Parameters = [Node] };
}
