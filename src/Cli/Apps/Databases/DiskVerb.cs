namespace QuilActors.Cli.Apps;

/// <summary><c>quil app disk</c>.</summary>
static class DiskVerb
{
    public static Command Build(CliContext context) => Verb.Ask(context, "disk",
        "Show each app's files, history, cache and images on a server's disk", async (parsed, admin, print, cancel) =>
    {
        var disk = await admin.CallAsync(AppVolumeRoutes.Disk, cancel);
        print.List(disk.Items, AppDatabaseJson.Default.AppSpaceView,
            new("APP", static one => one.App),
            new("FILES", static one => Units.Bytes(one.FilesBytes), Right: true),
            new("HISTORY", static one => Units.Bytes(one.HistoryBytes), Right: true),
            new("CACHE", static one => Units.Bytes(one.CacheBytes), Right: true),
            new("IMAGES", static one => Units.Bytes(one.ImageBytes), Right: true),
            new("ON DISK", static one => Units.Bytes(one.TotalBytes), Right: true));
        context.Say(parsed, $"{Units.Bytes(disk.FreeBytes)} of {Units.Bytes(disk.DiskBytes)} are free on this server; "
            + "the history includes the files");
    });
}
