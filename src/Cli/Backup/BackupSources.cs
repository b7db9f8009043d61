using QuilActors.Cli.Node;
using QuilActors.Host.Backup;

namespace QuilActors.Cli.Backup;

/// <summary>Finds the nodes that a command line asks to back up.</summary>
static class BackupSources
{
    static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    public static async Task<IReadOnlyList<BackupSource>> FindAsync(
        CliContext context, ParseResult parsed, ConfigOptions config, CancellationToken cancel)
    {
        var (home, node) = (context.HomeOf(parsed), parsed.GetValue(context.Options.Node));
        var sources = config.HasFiles(parsed) ? [BackupSource.Of(config.LoadTree(context, parsed))]
            : BackupSource.In(home, config.Sets(parsed), context.Environment)
                .FindAll(source => node is null || source.Node == node || source.Folder == node);
        // As `quil run` does without a settings file: the defaults, relative to the working directory.
        if (sources.Count == 0 && BackupSource.Of(config.LoadTree(context, parsed)) is var plain
            && File.Exists(plain.Settings.Node.GenesisFile) && File.Exists(plain.Settings.Node.KeyFile))
            sources.Add(plain);
        foreach (var source in sources)
            await RequireSameStoresAsync(source, cancel);
        return sources.Count > 0 ? sources : throw new CliException(ExitCode.NotFound, "NoNetwork",
            $"{home} has no settings for {node ?? "any node"}", "name the home with --home, or one node with --config");
    }

    /// <returns>Null if the node is down or has no majority.</returns>
    public static async Task<IReadOnlyList<PrunedHistoryView>?> ListPrunesAsync(
        BackupSource source, CancellationToken cancel)
    {
        if (!File.Exists(source.Settings.Admin.Socket))
            return null;
        using var admin = AdminClient.ForSocket(source.Settings.Admin.Socket, RequestTimeout);
        try
        {
            return (await admin.CallAsync(BackupRoutes.ListPrunes, cancel)).Items;
        }
        catch (CliException)
        {
            return null;
        }
    }

    /// <summary>A node that was started with other settings would otherwise be backed up from stale files.</summary>
    static async Task RequireSameStoresAsync(BackupSource source, CancellationToken cancel)
    {
        if (!File.Exists(source.Settings.Admin.Socket))
            return;
        using var admin = AdminClient.ForSocket(source.Settings.Admin.Socket, RequestTimeout);
        IReadOnlyList<ConfigEntryView> running;
        try
        {
            running = (await admin.CallAsync(NodeRoutes.ListSettings, cancel)).Items;
        }
        catch (CliException)
        {
            // The node is down or on standby.
            return;
        }
        var missing = running.Where(row => IsStore(row.Path)
            && !source.Settings.Listing.Any(own => own.Path == row.Path && own.Value == row.Value)).ToList();
        if (missing.Count > 0)
        {
            throw new CliException(ExitCode.Usage, "OtherSettings", $"{source.Folder} runs with other settings",
                "add " + string.Join(' ', missing.Select(static row => $"--set {row.Path}={row.Value}")));
        }
    }

    static bool IsStore(string path) => path is "quil.node.data" or "quil.journal.store"
        || path.StartsWith("quil.journal.postgres.", StringComparison.Ordinal)
        || (path.StartsWith("quil.node.", StringComparison.Ordinal)
            && path.EndsWith("-file", StringComparison.Ordinal));
}
