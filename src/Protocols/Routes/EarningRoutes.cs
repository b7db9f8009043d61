using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for a node's earnings.</summary>
static class EarningRoutes
{
    public static readonly RouteParameter Since = new(
        "since", "How far back to go: a number followed by s, m, h or d. Default: `1h`.");

    public static readonly NumberParameter From = new(
        "from", "The first frame. By default the range is one epoch long.", Max: uint.MaxValue);

    public static readonly NumberParameter To = new("to", "The last frame. Default: the newest.", Max: uint.MaxValue);

    public static readonly NumberParameter Epoch = new(
        "epoch", "Selects all frames of this epoch instead.", Max: uint.MaxValue);

    public static readonly RouteParameter Profile = new(
        "profile", "Comma-separated reward profiles of other releases to compare with.");

    public static readonly AdminRoute<EarningsView> Get = new(
        "GET earnings", "Get this node's earnings", AdminJson.Default)
    { Commands = "quil earn now", Right = AdminRight.Read };

    public static readonly AdminRoute<ItemList<EarningEntryView>> ListHistory = new(
        "GET earnings/history", "List up to 3,600 recent earnings entries", AdminJson.Default)
    { Commands = "quil earn history", Parameters = [Since], Right = AdminRight.Read };

    public static readonly LinesRoute<FrameAccountView> Explain = new(
        "GET earnings/explain", "Stream the reward calculation of frames", AdminJson.Default)
    { Commands = "quil earn explain", Parameters = [From, To, Epoch, Profile], Right = AdminRight.Read };
}
