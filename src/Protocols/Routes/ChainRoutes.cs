using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for frames and consensus.</summary>
static class ChainRoutes
{
    public static readonly NumberParameter From = new("from", "The first frame. Without it, the newest are listed.");
    public static readonly NumberParameter Count = NumberParameter.Limit("count", max: 256, absent: 20);
    public static readonly NumberParameter Number = new("number", "The frame number.");

    public static readonly AdminRoute<ItemList<FrameView>> ListFrames = new(
        "GET frames", "List frames of the head's branch", AdminJson.Default)
    { Commands = "quil frame ls, quil frame watch", Parameters = [From, Count], Right = AdminRight.Read };

    public static readonly AdminRoute<FrameView> GetHead = new(
        "GET frames/head", "Get the head frame", AdminJson.Default)
    { Commands = "quil frame head", Right = AdminRight.Read };

    public static readonly AdminRoute<FrameView> GetFrame = new(
        "GET frames/{number}", "Get a frame", AdminJson.Default)
    { Commands = "quil frame get", Parameters = [Number], Right = AdminRight.Read };

    public static readonly AdminRoute<ConsensusView> GetConsensus = new(
        "GET consensus", "Get the state of consensus and recent reorganisations", AdminJson.Default)
    { Right = AdminRight.Read };

    public static readonly AdminRoute<SupplyView> GetSupply = new(
        "GET tokenomics", "Get a ten-year projection of the token supply", AdminJson.Default)
    { Right = AdminRight.Read };
}
