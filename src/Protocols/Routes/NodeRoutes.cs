using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for a node's status, settings and peers.</summary>
static class NodeRoutes
{
    public static readonly AdminRoute<NodeStatus> GetStatus = new(
        "GET status", "Get the node's status", AdminJson.Default)
    { Commands = "quil status, quil node info", Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<ConfigEntryView>> ListSettings = new(
        "GET config", "List the effective settings and their origins", AdminJson.Default)
    { Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<PaletteView>> ListPalettes = new(
        "GET palettes", "List the route groups and their commands", AdminJson.Default)
    { Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<PeerView>> ListPeers = new(
        "GET peers", "List connected peers", AdminJson.Default)
    { Commands = "quil node peers", Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<MeshView>> ListMeshes = new(
        "GET mesh", "List gossip meshes", AdminJson.Default)
    { Commands = "quil mesh ls, quil mesh graph", Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<ScoreView>> ListScores = new(
        "GET scores", "List the gossip scores of peers", AdminJson.Default)
    { Commands = "quil node score", Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<TopicView>> ListTopics = new(
        "GET topics", "List gossip topics", AdminJson.Default)
    { Commands = "quil node topics", Right = AdminRight.Read };

    public static readonly AdminRoute<MixView> GetMix = new("GET mix", "Get mixnet statistics", MixJson.Default)
    { Commands = "quil mix stats", Right = AdminRight.Read };
}
