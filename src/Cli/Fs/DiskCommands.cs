namespace QuilActors.Cli.Fs;

/// <summary><c>quil fs df</c> and <c>quil fs gc</c>: disk usage and garbage collection.</summary>
static class DiskCommands
{
    public static Command Df(CliContext context) => Verb.Plain(
        "df", "Show the disk usage of each node and holder", async (parsed, cancel) =>
        {
            var found = new List<StorageView>();
            IReadOnlyList<StorageHolderView>? holders = null;
            CliException? missing = null;
            foreach (var admin in context.Admins(parsed))
            {
                using (admin)
                {
                    try
                    {
                        found.Add(await admin.CallAsync(DiskRoutes.GetUsage, cancel));
                        if (found[^1].StripedBytes is not null && context.Printer(parsed).IsTable)
                            holders ??= (await new Stripes.StorageClient(admin, cancel).StatusAsync()).Holders;
                    }
                    catch (CliException e) when (e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout)
                    {
                        missing = e;
                        context.Say(parsed, e.Message);
                    }
                }
            }
            if (found.Count == 0 && missing is not null)
                throw missing;
            context.Printer(parsed).List(found, AdminJson.Default.StorageView,
                new("NODE", use => use.Node),
                new("STORED", use => Units.Bytes(use.StoredBytes), Right: true),
                new("LIVE", use => Units.Bytes(use.LiveBytes), Right: true),
                new("OTHER", use => Units.Bytes(use.OtherBytes), Right: true),
                new("BLOCKS", use => $"{use.StoredBlocks}", Right: true, WideOnly: true),
                new("JOURNAL", use => Units.Bytes(use.JournalBytes), Right: true),
                new("FREE", use => Units.Bytes(use.FreeBytes), Right: true),
                new("DISK", use => Units.Bytes(use.DiskBytes), Right: true));
            if (holders is { Count: > 0 })
                PrintHolders(context, context.Printer(parsed), holders);
            return ExitCode.Ok;
        });

    static void PrintHolders(CliContext context, Printer print, IReadOnlyList<StorageHolderView> holders)
    {
        context.Print("");
        print.Table(holders, new("HOLDER", one => one.Name),
            new("STORED", one => Units.Bytes(one.UsedBytes), Right: true),
            new("PIECES", one => $"{one.Pieces}", Right: true),
            new("FREE", one => Units.Bytes(Math.Max(0, one.SizeBytes - one.UsedBytes)), Right: true),
            new("SIZE", one => Units.Bytes(one.SizeBytes), Right: true));
    }

    public static Command Gc(CliContext context)
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "only report what would be removed" };
        var orphans = new Option<bool>("--orphans")
        { Description = "also let this node's next sweeps delete the unknown blocks from before a restore" };
        return Verb.Ask(context, "gc", "Remove the blocks of deleted objects now, even those being read",
            async (parsed, admin, print, cancel) =>
            {
                var isDryRun = parsed.GetValue(dryRun);
                var found = await admin.CallAsync(DiskRoutes.Collect.With(DiskRoutes.DryRun, isDryRun)
                    .With(DiskRoutes.Orphans, parsed.GetValue(orphans)), cancel);
                if (!print.IsTable)
                {
                    print.One(found, AdminJson.Default.GarbageView);
                    return;
                }
                context.Print($"{(isDryRun ? "would remove" : "removed")} {found.Blocks} blocks, "
                    + Units.Bytes(found.Bytes));
                if (found.Blocks > 0 && !isDryRun)
                    context.Say(parsed, "the space is freed when the chain has committed the shards without them");
            }, dryRun, orphans);
    }
}
