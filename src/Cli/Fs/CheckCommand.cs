using System.Diagnostics;

namespace QuilActors.Cli.Fs;

/// <summary><c>quil fs check</c>: verifies and repairs the blocks of all object versions, node by node.</summary>
static class CheckCommand
{
    static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    public static Command Build(CliContext context)
    {
        var path = new Argument<string?>("path")
        { Description = "bucket, or bucket/prefix; without it all buckets", Arity = ArgumentArity.ZeroOrOne };
        return Verb.Plain("check", "Verify and repair blocks, and name damaged objects", async (parsed, cancel) =>
        {
            RemotePath? scope = parsed.GetValue(path) is { } text ? RemotePath.Parse(text) : null;
            var (results, admins) = (new List<NodeCheckView>(), context.Admins(parsed));
            var isIncomplete = false;
            foreach (var admin in admins)
            {
                using var owned = admin;
                NodeStatus? status = null;
                try
                {
                    status = await admin.CallAsync(NodeRoutes.GetStatus, cancel);
                    if (admins.Count > 1 && status.Health?.Issues.Any(i => i.Check == HealthModel.Membership) == true)
                        continue;
                    results.Add(await CheckAsync(admin, status.Name, scope, line => context.Say(parsed, line), cancel));
                }
                catch (CliException e) when (admins.Count > 1 && e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout)
                {
                    isIncomplete |= status is not null || e.ExitCode == ExitCode.Timeout;
                    context.Complain($"quil: {status?.Name ?? "a node"} was not checked: {e.Message}");
                }
            }
            var exit = Report(context, context.Printer(parsed), results);
            return exit == ExitCode.Ok && (isIncomplete || results.Count == 0) ? ExitCode.Unavailable : exit;
        }, path);
    }

    /// <returns>The exit code.</returns>
    internal static int Report(CliContext context, Printer print, IReadOnlyList<NodeCheckView> results)
    {
        static Column<NodeCheckView> Blocks(string title, DamageState state) => new(
            title, node => $"{node.Damaged.Where(one => one.State == state).Sum(one => one.Blocks.Count)}", true);
        print.List(results, CheckJson.Default.NodeCheckView, new("NODE", node => node.Node),
            new("OBJECTS", node => $"{node.Objects}", Right: true), new("BLOCKS", node => $"{node.Blocks}", true),
            new("SIZE", node => Units.Bytes(node.Bytes), Right: true), Blocks("REPAIRED", DamageState.Repaired),
            Blocks("MISSING", DamageState.Missing), Blocks("LOST", DamageState.Lost));
        var damaged = (from node in results
                       from one in node.Damaged
                       group node.Node by (one.State, Path: new RemotePath(one.Bucket, one.Key), one.Version))
            .OrderBy(static row => row.Key.State).ToList();
        if (print.IsTable && damaged.Count > 0)
        {
            context.Print("");
            print.Table(damaged, new("STATE", row => $"{row.Key.State}".ToLowerInvariant()),
                new("NODES", row => string.Join(',', row)), new("OBJECT", row => $"{row.Key.Path}"),
                new("VERSION", row => row.Key.Version ?? ""));
        }
        var left = damaged.Where(static row => row.Key.State != DamageState.Repaired)
            .DistinctBy(static row => (row.Key.Path, row.Key.Version)).Count();
        if (left == 0)
            return ExitCode.Ok;
        context.Complain($"quil: {Units.Count(left, "object")} could not be repaired");
        context.Complain("hint: if missing, start all members and holders, look for disk errors, and check again; "
            + "if lost, upload it again or delete it");
        return ExitCode.Integrity;
    }

    static async Task<NodeCheckView> CheckAsync(
        AdminClient admin, string node, RemotePath? scope, Action<string> say, CancellationToken cancel)
    {
        var (objects, blocks, bytes, damaged) = (0L, 0L, 0L, new List<DamageView>());
        var quiet = Stopwatch.StartNew();
        var paths = scope is { } only ? [only] : (await admin.CallAsync(BucketRoutes.List, cancel))
            .Items.Select(static bucket => new RemotePath(bucket.Name, ""));
        foreach (var path in paths)
        {
            for (var next = new CheckRequest(path.Bucket, path.Key); next is not null;)
            {
                CheckPage page;
                try
                {
                    page = await admin.CallAsync(DiskRoutes.Check, next, cancel);
                }
                catch (CliException e) when (scope is null && e.ExitCode == ExitCode.NotFound)
                {
                    var buckets = await admin.CallAsync(BucketRoutes.List, cancel);
                    if (buckets.Items.Any(bucket => bucket.Name == path.Bucket))
                        throw;
                    // It was deleted during the check.
                    break;
                }
                (objects, blocks, bytes) = (objects + page.Objects, blocks + page.Blocks, bytes + page.Bytes);
                damaged.AddRange(page.Items);
                next = page.Next;
                if (quiet.Elapsed < ProgressEvery)
                    continue;
                say($"{node}: checked {Units.Count(objects, "object")}, {Units.Bytes(bytes)}; now in {path}");
                quiet.Restart();
            }
        }
        return new NodeCheckView(node, objects, blocks, bytes,
            [.. damaged.GroupBy(static one => (one.Bucket, one.Key, one.Version, one.State))
                .Select(static parts => parts.First() with { Blocks = [.. parts.SelectMany(one => one.Blocks)] })]);
    }
}
