using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the network's events, notifications and DNS records.</summary>
static class AlertRoutes
{
    public static readonly RouteParameter Name = new("name", "The channel's name.");
    public static readonly RouteParameter Subject = new("subject", "Only the events of this server, app or host.");
    public static readonly NumberParameter Limit = NumberParameter.Limit("limit", NetworkEvents.EventsMax, absent: 50);

    public static readonly AdminRoute<NetworkEventsView> ListEvents = new(
        "GET network-events", "List incidents, deploys and failovers", AlertViewJson.Default)
    { Commands = "quil events ls", Parameters = [Subject, Limit], Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<AlertChannelView>> ListChannels = new(
        "GET channels", "List the channels for notifications", AlertViewJson.Default)
    { Commands = "quil notify ls" };

    public static readonly AdminRoute<AddChannelRequest, AlertChannelView> AddChannel = new(
        "POST channels", "Add a channel for notifications", AlertViewJson.Default)
    {
        Commands = "quil notify add",
        RequiredFields = ["name", "kind", "url"],
        RequestBytesMax = 32 << 10,
        Statuses = [201],
    };

    public static readonly AdminRoute<AlertChannelView> TestChannel = new(
        "POST channels/{name}/test", "Send a test message", AlertViewJson.Default)
    { Commands = "quil notify test", Parameters = [Name], IsLongRunning = true };

    public static readonly AdminRoute<AlertChannelView> RemoveChannel = new(
        "DELETE channels/{name}", "Remove a channel", AlertViewJson.Default)
    { Commands = "quil notify rm", Parameters = [Name] };

    public static readonly AdminRoute<DnsView> GetDns = new(
        "GET dns", "Get the DNS hook and the servers' addresses", AlertViewJson.Default)
    { Commands = "quil dns status" };

    public static readonly AdminRoute<EnableDnsRequest, DnsView> EnableDns = new(
        "POST dns", "Run a DNS hook, and keep it if that succeeds", AlertViewJson.Default)
    { Commands = "quil dns enable", RequiredFields = ["provider"], RequestBytesMax = 32 << 10, IsLongRunning = true };

    public static readonly AdminRoute<DnsView> DisableDns = new(
        "DELETE dns", "Forget the DNS hook, and leave the records as they are", AlertViewJson.Default)
    { Commands = "quil dns disable" };
}
