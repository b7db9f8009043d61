using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for scheduled backups.</summary>
static class BackupRoutes
{
    public static readonly FlagParameter ReadAll = new("readAll", "Download and verify all reused data.");

    public static readonly AdminRoute<BackupStatusView> GetStatus = new(
        "GET backups/status", "Get the schedule and the last backup", BackupAdminJson.Default)
    { Commands = "quil backup status", Right = AdminRight.Read };

    public static readonly AdminRoute<BackupScheduleRequest, BackupStatusView> Schedule = new(
        "PUT backups/schedule", "Test a target, and schedule backups to it", BackupAdminJson.Default)
    { Commands = "quil backup schedule", RequestBytesMax = 16 << 10, IsLongRunning = true };

    public static readonly AdminRoute<BackupStatusView> Unschedule = new(
        "DELETE backups/schedule", "Stop making backups; deletes none", BackupAdminJson.Default)
    { Commands = "quil backup unschedule" };

    public static readonly AdminRoute<BackupStatusView> Make = new(
        "POST backups", "Make a backup now, and wait for it", BackupAdminJson.Default)
    { Commands = "quil backup now", Parameters = [ReadAll], IsLongRunning = true };

    public static readonly AdminRoute<ItemList<StoredBackupView>> List = new(
        "GET backups", "List the backups in the target", BackupAdminJson.Default)
    { Commands = "quil backup ls", IsLongRunning = true };

    public static readonly AdminRoute<AppRestoreRequest, AppRestoreView> RestoreApp = new(
        "POST backups/restores", "Restore one app into this network", BackupAdminJson.Default)
    {
        Commands = "quil backup restore",
        RequestBytesMax = 16 << 10,
        RequiredFields = ["app"],
        IsLongRunning = true,
        Remark = "An app that exists gets only its data, and keeps its history. A process app that does not exist also "
            + "gets its live version, secrets and domains.",
    };

    public static readonly AdminRoute<ItemList<PrunedHistoryView>> ListPrunes = new(
        "GET backups/prunes", "List how far the histories of apps were pruned", BackupAdminJson.Default)
    { Commands = "quil backup create" };
}
