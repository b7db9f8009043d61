using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the network's level.</summary>
static class UpgradeRoutes
{
    public static readonly AdminRoute<UpgradeView> Get = new(
        "GET upgrade", "Get the levels of the network and its members", UpgradeJson.Default)
    { Commands = "quil upgrade", Right = AdminRight.Read };

    public static readonly AdminRoute<FinishUpgradeRequest, UpgradeView> Finish = new(
        "POST upgrade/finish", "Vote to raise the level; repeat until it rises", UpgradeJson.Default)
    { Commands = "quil upgrade finish", RequestBytesMax = 32 << 10 };
}
