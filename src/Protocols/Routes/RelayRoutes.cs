using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files.Buckets;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the relays of private spaces.</summary>
static class RelayRoutes
{
    public static readonly RouteParameter Bucket = new("bucket", "The relay's bucket.");
    public static readonly RouteParameter After = new("after", "The page begins after this digest.");
    public static readonly FlagParameter Open = new("open", "Anybody may create a space.");
    public static readonly FlagParameter Unprotect = new("unprotect", "Make it an ordinary bucket.");
    public static readonly NumberParameter Quota = new("quota", "The bucket's quota in bytes.", Min: 1)
    { IsRequired = true };

    public static readonly NumberParameter SpaceBytes = new("spaceBytes", "The limit of one space.",
        SpaceRelaySettings.SpaceBytesMin, SpaceRelaySettings.SpaceBytesMax, SpaceRelaySettings.SpaceBytesDefault);

    public static readonly NumberParameter Creations = new("creations", "New spaces per hour, address and node.",
        Min: 1, SpaceRelaySettings.CreationsMax, SpaceRelaySettings.CreationsDefault);

    public static readonly RouteParameter Space = new("space", "The space's digest or id.")
    { IsRequired = true, IsPrivate = true };

    public static readonly AdminRoute<ItemList<RelayView>> List = new(
        "GET private/relays", "List the relays of private spaces", RelayJson.Default)
    { Commands = "quil private relay ls", Right = AdminRight.Read };

    public static readonly AdminRoute<RelayView> Enable = new(
        "PUT private/relays/{bucket}", "Enable a relay, or replace its settings", RelayJson.Default)
    { Commands = "quil private enable", Parameters = [Bucket, Quota, Open, SpaceBytes, Creations] };

    public static readonly AdminRoute<RelayView> Disable = new(
        "DELETE private/relays/{bucket}", "Disable a relay, and keep its data", RelayJson.Default)
    { Commands = "quil private disable", Parameters = [Bucket, Unprotect] };

    public static readonly AdminRoute<SpaceListView> Spaces = new(
        "GET private/relays/{bucket}/spaces", "List a relay's spaces and their sizes", RelayJson.Default)
    { Commands = "quil private relay ls", Parameters = [Bucket, After] };

    public static readonly AdminRoute<SpaceView> Remove = new(
        "DELETE private/relays/{bucket}/spaces", "Delete a space", RelayJson.Default)
    { Commands = "quil private relay rm", Parameters = [Bucket, Space] };
}
