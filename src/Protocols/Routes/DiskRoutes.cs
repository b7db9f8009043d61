using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for disk usage, garbage collection and integrity checks.</summary>
static class DiskRoutes
{
    public static readonly FlagParameter DryRun = new("dryRun", "With `true`, nothing is deleted.");

    public static readonly FlagParameter Orphans = new(
        "orphans", "Also give up the blocks of no known object that this node has kept since its journal was lost.");

    public static readonly AdminRoute<StorageView> GetUsage = new("GET storage", "Get disk usage", AdminJson.Default)
    { Commands = "quil fs df", Right = AdminRight.Read };

    public static readonly AdminRoute<GarbageView> Collect = new(
        "POST storage/gc", "Collect unreferenced blocks", AdminJson.Default)
    { Commands = "quil fs gc", Parameters = [DryRun, Orphans] };

    public static readonly AdminRoute<ExpiredView> Expire = new(
        "POST storage/expire", "Apply lifecycle rules now", AdminJson.Default)
    { Commands = "quil fs expire" };

    /// <summary>The body fits a prefix and a key with every byte escaped.</summary>
    public static readonly AdminRoute<CheckRequest, CheckPage> Check = new(
        "POST storage/check", "Verify and repair one page of a bucket's objects", CheckJson.Default)
    { Commands = "quil fs check", RequiredFields = ["bucket"], RequestBytesMax = 16 << 10, IsLongRunning = true };
}
