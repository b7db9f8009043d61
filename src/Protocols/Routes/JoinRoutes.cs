using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes that invite servers and remove lost ones.</summary>
static class JoinRoutes
{
    public static readonly RouteParameter Id = new("id", "The invitation's id.");

    public static readonly AdminRoute<InviteRequest, InvitationView> Invite = new(
        "POST invitations", "Invite a server", JoinViewJson.Default)
    { Commands = "quil server invite", RequiredFields = ["seconds"], Statuses = [201], RequestBytesMax = 1 << 10 };

    public static readonly AdminRoute<ItemList<InvitationView>> List = new(
        "GET invitations", "List invitations", JoinViewJson.Default)
    { Commands = "quil server invite ls" };

    public static readonly AdminRoute<InvitationView> Revoke = new(
        "DELETE invitations/{id}", "Revoke an unused invitation", JoinViewJson.Default)
    { Commands = "quil server invite revoke", Parameters = [Id] };

    public static readonly AdminRoute<RemovalRequest, RemovalView> Remove = new(
        "POST members/remove", "Permanently remove lost servers", JoinViewJson.Default)
    { Commands = "quil server remove", RequiredFields = ["servers"], RequestBytesMax = 4 << 10 };
}
