using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files.Oblivious;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the atoms of the hypergraph.</summary>
static class AtomRoutes
{
    public static readonly RouteParameter Type = new("type", "Only atoms whose type has this prefix.");
    public static readonly NumberParameter Limit = NumberParameter.Limit("limit", max: 1000, absent: 100);
    public static readonly RouteParameter Prefix = new("prefix", "Only addresses with these leading hex digits.");

    public static readonly RouteParameter Address = new("address", "The first 16 to 64 hex digits of an address.")
    { IsRequired = true };

    public static readonly AdminRoute<ItemList<AtomView>> List = new(
        "GET hypergraph/atoms", "List atoms", AdminJson.Default)
    { Commands = "quil hg ls", Parameters = [Type, Limit, Prefix] };

    public static readonly AdminRoute<AtomSheets> Find = new(
        "GET hypergraph/atom", "Look up atoms by address", LookupJson.Default)
    { Commands = "quil hg get", Parameters = [Address] };

    /// <summary>The body may be twice the query of the widest table that a node builds.</summary>
    public static readonly AdminRoute<byte[], byte[]> Exchange = new(
        "POST hypergraph/oblivious", "Exchange one oblivious lookup message", LookupJson.Default)
    {
        Commands = "quil hg get --oblivious, quil hg member",
        RequestBytesMax = 96 << 10,
        IsLongRunning = true,
        IsDataAccess = true,
    };
}
