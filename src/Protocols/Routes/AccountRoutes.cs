using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for an account's keys, its recovery points and its market.</summary>
static class AccountRoutes
{
    public static readonly FlagParameter Force = new(
        "force", "Replace a recovery point that is newer than the members' data.");

    public static readonly AdminRoute<AccountStatusView> GetStatus = new(
        "GET account", "Get the newest recovery point", AccountJson.Default)
    { Commands = "quil account status", Right = AdminRight.Read };

    public static readonly AdminRoute<JoinMarketRequest, PurchaseView> JoinMarket = new(
        "PUT account/market", "Join a market, or change the budget", PurchaseJson.Default)
    {
        Commands = "quil account join, quil account leave",
        RequiredFields = ["budgetUnits"],
        RequestBytesMax = 256 << 10,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<AccountStatusView> MakeRecoveryPoint = new(
        "POST account/recovery-points", "Make a recovery point", AccountJson.Default)
    { Commands = "quil account backup", Parameters = [Force], IsLongRunning = true };

    public static readonly AdminRoute<AccountKeysView> GetKeys = new(
        "GET account/keys", "Get the key epoch, the owner and the members' keys", AccountJson.Default)
    { Commands = "quil account keys", Right = AdminRight.Read };

    public static readonly AdminRoute<AppointmentRequest, AppointmentView> Appoint = new(
        "POST account/appointments", "Certify a first owner, for the first rotation", AccountJson.Default)
    { Commands = "quil account rotate", RequiredFields = ["owner"] };

    public static readonly AdminRoute<RotationRequest, RotationView> Rotate = new(
        "POST account/rotations", "Start a key epoch; safe to repeat", AccountJson.Default)
    {
        Commands = "quil account rotate",
        RequiredFields = ["rotation"],
        RequestBytesMax = 256 << 10,
        IsLongRunning = true,
    };
}
