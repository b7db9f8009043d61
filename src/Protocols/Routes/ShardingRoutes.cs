using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for shards and resharding.</summary>
static class ShardingRoutes
{
    public static readonly RouteParameter Id = new("id", "The shard's number or address.");

    public static readonly AdminRoute<ItemList<ShardView>> List = new("GET shards", "List shards", AdminJson.Default)
    { Commands = "quil shard ls", Right = AdminRight.Read };

    public static readonly AdminRoute<ShardView> Get = new("GET shards/{id}", "Get a shard", AdminJson.Default)
    { Commands = "quil shard show", Parameters = [Id], Right = AdminRight.Read };

    public static readonly AdminRoute<ShardPlanView> GetPlan = new(
        "GET shards/plan", "Get the progress of resharding", AdminJson.Default)
    { Commands = "quil shard plan", Right = AdminRight.Read };

    public static readonly AdminRoute<ShardPlanView> Split = new(
        "POST shards/split", "Request to double the number of shards", AdminJson.Default)
    { Commands = "quil shard split", Right = AdminRight.AllowWrite("split the shards") };

    public static readonly AdminRoute<ShardPlanView> Merge = new(
        "POST shards/merge", "Request to halve the number of shards", AdminJson.Default)
    { Commands = "quil shard merge", Right = AdminRight.AllowWrite("merge the shards") };

    public static readonly AdminRoute<MoveRequest, MoveView> Move = new(
        "POST shards/move", "Hand the node over to a standby machine", AdminJson.Default)
    { Commands = "quil shard move", Right = AdminRight.AllowWrite("move its shards") };
}
