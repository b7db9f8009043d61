using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Machines;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the machines of a node.</summary>
static class ClusterRoutes
{
    static readonly AdminRight Change = AdminRight.AllowWrite("change its machines");

    public static readonly FlagParameter WithLost = new(
        "withLost", "Also lists, with the state `lost`, those that were dropped in the last hour for not answering.");

    public static readonly AdminRoute<ItemList<MachineView>> List = new(
        "GET cluster", "List the node's machines", AdminJson.Default)
    {
        Commands = "quil cluster ls",
        Parameters = [WithLost],
        Remark = "All cluster routes respond with 409 if the node has no cluster.",
        Right = AdminRight.Read,
    };

    public static readonly AdminRoute<ItemList<MachineMove>> ListMoves = new(
        "GET cluster/moves", "List moves of shards between machines, newest first", AdminJson.Default)
    { Commands = "quil cluster moves", Right = AdminRight.Read };

    public static readonly AdminRoute<MachineRequest, MachineRequest> Leave = new(
        "POST cluster/leave", "Ask a machine to leave", AdminJson.Default)
    { Commands = "quil cluster leave", Right = Change };

    public static readonly AdminRoute<MachineRequest, MachineRequest> Down = new(
        "POST cluster/down", "Remove a failed machine", AdminJson.Default)
    { Commands = "quil cluster down", Right = Change };
}
