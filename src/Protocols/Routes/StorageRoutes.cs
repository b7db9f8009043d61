using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for an account's holders, erasure code and stripes.</summary>
static class StorageRoutes
{
    public static readonly RouteParameter Holder = new("holder", "The holder's name or key.");
    public static readonly FlagParameter Force = new("force", "Give up its pieces, which are then rebuilt elsewhere.");
    public static readonly FlagParameter ReadAll = new("readAll", "Also start reading every piece in the background.");

    public static readonly AdminRoute<StorageStatusView> GetStatus = new(
        "GET storage/status", "Get the capacity, holders, stripe health and running work", StorageJson.Default)
    { Commands = "quil storage status", Right = AdminRight.Read };

    public static readonly AdminRoute<AddHolderRequest, StorageStatusView> AddHolder = new(
        "POST storage/holders", "Add or change a holder", StorageRequestJson.Default, StorageJson.Default)
    { Commands = "quil storage add", RequiredFields = ["address"], IsLongRunning = true };

    public static readonly AdminRoute<StorageCodeRequest, StorageStatusView> SetCode = new(
        "PUT storage/code", "Set the erasure code", StorageRequestJson.Default, StorageJson.Default)
    { Commands = "quil storage code", RequiredFields = ["code"], IsLongRunning = true };

    public static readonly AdminRoute<StorageStatusView> DrainHolder = new(
        "POST storage/holders/{holder}/drain", "Start moving all pieces off a holder", StorageJson.Default)
    { Commands = "quil storage drain", Parameters = [Holder], IsLongRunning = true };

    public static readonly AdminRoute<StorageStatusView> RemoveHolder = new(
        "DELETE storage/holders/{holder}", "Remove a holder", StorageJson.Default)
    { Commands = "quil storage rm", Parameters = [Holder, Force], IsLongRunning = true };

    public static readonly AdminRoute<StorageCheckView> Audit = new(
        "POST storage/audit", "Audit all holders", StorageJson.Default)
    { Commands = "quil storage check", Parameters = [ReadAll], IsLongRunning = true };

    public static readonly AdminRoute<StorageStatusView> Prune = new(
        "DELETE storage/unknown-pieces", "Delete the pieces that no known stripe lists", StorageJson.Default)
    { Commands = "quil storage prune", IsLongRunning = true };
}
