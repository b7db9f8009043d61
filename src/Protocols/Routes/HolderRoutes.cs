using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes that only a standalone holder serves.</summary>
static class HolderRoutes
{
    public static readonly RouteParameter Account = new("account", "Only the account whose key has this prefix.");

    public static readonly AdminRoute<HolderProcessView> GetStatus = new(
        "GET holder", "Get a holder's disk, deals and earnings", HolderProcessJson.Default)
    { Commands = "quil holder status, quil validator status" };

    public static readonly AdminRoute<HolderProcessView> Leave = new(
        "PUT holder/leaving", "Start leaving the market", HolderProcessJson.Default)
    { Commands = "quil holder leave" };

    public static readonly AdminRoute<HolderProcessView> Stay = new(
        "DELETE holder/leaving", "Stop leaving the market", HolderProcessJson.Default)
    { Commands = "quil holder leave" };

    public static readonly AdminRoute<ValidatorProcessView> Validate = new(
        "PUT holder/validator", "Start validating the market's ledger", HolderProcessJson.Default)
    { Commands = "quil validator init" };

    public static readonly AdminRoute<ValidatorProcessView> StopValidating = new(
        "DELETE holder/validator", "Give up the power and seats of a validator", HolderProcessJson.Default)
    { Commands = "quil validator leave" };

    public static readonly AdminRoute<HolderProcessView> Prune = new(
        "POST holder/prune", "Move unlisted pieces and unknown deals to the trash", HolderProcessJson.Default)
    { Commands = "quil holder prune", Parameters = [Account] };

    public static readonly AdminRoute<HolderProcessView> RestoreTrash = new(
        "POST holder/trash/restore", "Take the pieces out of the trash", HolderProcessJson.Default)
    { Commands = "quil holder trash restore", Parameters = [Account] };

    public static readonly AdminRoute<HolderProcessView> EmptyTrash = new(
        "POST holder/trash/empty", "Delete the pieces in the trash", HolderProcessJson.Default)
    { Commands = "quil holder trash empty", Parameters = [Account] };
}
