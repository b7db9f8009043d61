using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes that only a standalone holder serves.</summary>
static class HolderRoutes
{
    public static readonly RouteParameter Account = new("account", "Only the account whose key has this prefix.");

    public static readonly RouteParameter Since = new(
        "since", "How far back to go: a number followed by s, m, h or d. Default: all that are kept.");

    public static readonly FlagParameter Force = new("force", "Sign even if that can cost the bond.");

    public static readonly AdminRoute<HolderProcessView> GetStatus = new(
        "GET holder", "Get a holder's disk, deals and earnings", HolderProcessJson.Default)
    { Commands = "quil holder status, quil validator status" };

    public static readonly AdminRoute<PayoutsView> ListPayouts = new(
        "GET holder/payouts", "List a holder's payouts with their reasons", HolderProcessJson.Default)
    { Commands = "quil earn history", Parameters = [Since] };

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

    public static readonly AdminRoute<SigningKeyView> MoveKey = new(
        "POST holder/validator/move", "Stop signing, so that the folder can be moved", MarketJson.Default)
    { Commands = "quil validator move" };

    public static readonly AdminRoute<SigningKeyView> ResumeKey = new(
        "POST holder/validator/resume", "Sign again after a move", MarketJson.Default)
    { Commands = "quil validator resume", Parameters = [Force] };

    public static readonly AdminRoute<SigningKeyView> ReplaceKey = new(
        "POST holder/validator/rekey", "Stop signing, and register a new key", MarketJson.Default)
    { Commands = "quil validator rekey" };

    public static readonly AdminRoute<SeatRecoveryRequest, MarketFileView> PlanRecovery = new(
        "POST holder/validator/recovery", "Get a market file that gives lost seats to survivors", MarketJson.Default)
    { Commands = "quil validator recover", RequestBytesMax = 16 << 10 };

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
