using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes that invite, list, drain and remove hosts.</summary>
static class HostRoutes
{
    public static readonly RouteParameter Host = new("host", "A host's name or public key.");

    public static readonly AdminRoute<HostInviteRequest, HostInvitationView> Invite = new(
        "POST host-invitations", "Invite hosts to a pool", HostViewJson.Default)
    { Commands = "quil host invite", RequiredFields = ["pool"], Statuses = [201], RequestBytesMax = 1 << 10 };

    public static readonly AdminRoute<ItemList<HostInvitationView>> ListInvitations = new(
        "GET host-invitations", "List the invitations of hosts", HostViewJson.Default)
    { Commands = "quil host invite ls" };

    public static readonly AdminRoute<HostInvitationView> Revoke = new(
        "DELETE host-invitations/{id}", "Let no more hosts join with an invitation", HostViewJson.Default)
    { Commands = "quil host invite revoke", Parameters = [JoinRoutes.Id] };

    public static readonly AdminRoute<ItemList<HostView>> List = new(
        "GET hosts", "List the hosts with their pools, load, disks and round trips", HostViewJson.Default)
    { Commands = "quil host ls", Right = AdminRight.Read };

    public static readonly AdminRoute<HostProcessView> GetOwn = new(
        "GET host", "Get a host's own state, on its machine", HostViewJson.Default)
    { Commands = "quil status, quil doctor", Right = AdminRight.Read };

    public static readonly LinesRoute<DrainView> Drain = new(
        "POST hosts/{host}/drain", "Move a host's apps away, and stream the progress", ServerJson.Default)
    { Commands = "quil host drain", Parameters = [Host, AppRoutes.DiscardFiles] };

    public static readonly AdminRoute<DrainView> Resume = new(
        "POST hosts/{host}/resume", "Let a drained host run apps again", ServerJson.Default)
    { Commands = "quil host resume", Parameters = [Host] };

    public static readonly LinesRoute<DrainView> Rebalance = new("POST hosts/{host}/rebalance",
        "Move apps to a host until it has its share, and stream the progress", ServerJson.Default)
    { Commands = "quil host resume", Parameters = [Host] };

    public static readonly AdminRoute<HostRemovalView> Remove = new(
        "DELETE hosts/{host}", "Permanently remove a host", HostViewJson.Default)
    { Commands = "quil host rm", Parameters = [Host] };
}
