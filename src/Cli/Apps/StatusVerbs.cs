using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app ls|show</c>.</summary>
static class StatusVerbs
{
    public static Command List(CliContext context)
        => Verb.Ask(context, "ls", "List apps with their calls and errors", async (parsed, admin, print, cancel) =>
        {
            var apps = await ListAsync(admin, cancel);
            print.List(apps, AppViewJson.Default.AppView,
                new("APP", app => app.Name), new("VERSION", app => $"{app.Version}", Right: true), new("STATE", State),
                new("NODES", app => $"{app.Nodes.Count(node => node.State == AppNodeView.Current)}/{app.Nodes.Count}"),
                new("CALLS", app => $"{app.Nodes.Sum(node => node.Calls)}", Right: true),
                new("ERRORS", app => $"{app.Nodes.Sum(node => node.Errors.Values.Sum())}", Right: true),
                new("INSTANCES", app => app.Formation is { } formation ? Describe(formation) : ""),
                new("POOL", app => app.Pool ?? PoolNames.Members, WideOnly: apps.TrueForAll(app => app.Pool is null)),
                new("URL", app => app.Url ?? ""));
            if (apps.Count == 0 && print.IsTable)
                context.Say(parsed, "no apps yet; try `quil app new hello && quil app deploy hello`");
        });

    public static async Task<List<AppView>> ListAsync(AdminClient admin, CancellationToken cancel)
    {
        var apps = new List<AppView>();
        for (string? cursor = ""; cursor is not null;)
        {
            var page = await admin.CallAsync(AppRoutes.List.With(AppRoutes.Cursor, cursor), cancel);
            apps.AddRange(page.Items);
            cursor = page.Next;
        }
        return apps;
    }

    public static Command Show(CliContext context)
    {
        var app = new AppArgument();
        return Verb.Ask(context, "show", "Show an app's settings, nodes and versions",
            async (parsed, admin, print, cancel) =>
            {
                var detail = await admin.CallAsync(app.Route(parsed, AppRoutes.Get), cancel);
                print.One(detail, AppViewJson.Default.AppDetailView,
                    [.. Fields(detail).Where(static line => line.Value.Length > 0)]);
                if (print.IsTable)
                    PrintTables(context, print, detail);
            }, app);
    }

    static string State(AppView app) => app.IsDisabled ? "disabled" : app.IsInMaintenance == true ? "maintenance"
        : app.HasPassword == true ? "password" : app.IsPublic ? "public" : "private";

    static string Describe(AppFormationView formation)
        => formation.Wanted == 0 ? formation.State : $"{formation.Ready}/{formation.Wanted} {formation.State}";

    static string Describe(AppDatabaseView database)
        => $"{Units.Bytes(database.Bytes)}, {database.State}{(database.Primary is { } node ? $" on {node}" : "")}, "
            + $"position {database.Position}, {Units.Bytes(database.HistoryBytes)} of history"
            + (database.Paths is null ? "" : $", standby {HistoryVerbs.StandbyOf(database)}")
            + (database.Problem is { } problem ? $"; {problem}" : "");

    static (string Name, string Value)[] ProcessFields(AppProcessView process) =>
    [
        .. process.Commands.Select(static pair => ("command", $"{pair.Key}: {pair.Value}")),
        ("needs", string.Join(", ", process.Requirements)), ("archives", Units.Bytes(process.ArchiveBytes)),
        ("health", process.Health ?? ""),
        ("sleeps after", process.IdleSeconds is { } idle ? Units.Duration(TimeSpan.FromSeconds(idle)) : ""),
    ];

    static (string Name, string Value)[] Fields(AppDetailView detail)
    {
        var (app, settings, limits) = (detail.App, detail.Settings, detail.Settings.Limits);
        var limited = detail.Instances?.Services is null ? "instance" : "service";
        return
        [
            ("app", app.Name), ("version", $"{app.Version}"), ("state", State(app)), ("url", app.Url ?? ""),
            ("pool", app.Pool ?? ""),
            ("engine", settings.Engine ?? ""), .. settings.Process is { } process ? ProcessFields(process) : [],
            ("volume", detail.Volume is { } volume ? $"{string.Join(", ", volume.Paths!)}: {Describe(volume)}" : ""),
            ("database", detail.Database switch
            {
                null => "",
                { Paths: null } database => Describe(database),
                { Problem: { } problem } when problem != detail.Volume?.Problem => $"in the volume; {problem}",
                _ => "in the volume",
            }),
            ("hosts", string.Join(", ", settings.Hosts.Union(detail.App.Domains ?? []))),
            .. (app.Redirects?.AsEnumerable() ?? []).Select(static one => ("redirect", $"{one.Key} to {one.Value}")),
            ("affinity", settings.Affinity ?? ""), ("compression", settings.IsUncompressed == true ? "off" : ""),
            ("pages", string.Join(", ", app.Pages ?? [])),
            ("main", settings.Main ?? ""), ("site", settings.Site ?? ""),
            ("routes", string.Join(", ", settings.Routes)),
            .. (detail.Ports ?? []).Select(static one => ("tcp", $"{one.Port} to {one.Target}")),
            .. (detail.App.Links ?? []).Select(static one => ("link",
                string.Join(", ", [.. one.Ports.Select(port => $"{one.Host}:{port}"), .. one.Variables]))),
            ("forwards", detail.Forwards > 0 ? $"{detail.Forwards} open" : ""),
            .. settings.Vars.Select(static pair => ("variable", $"{pair.Key} = {pair.Value}")),
            ("secrets", string.Join(", ", detail.Secrets)),
            .. settings.Bindings.Select(static one => ("binding",
                $"{one.Name}: {one.Kind} {WithPrefix(one.Target, one.Prefix)}{(one.CanWrite ? ", writable" : "")}")),
            .. settings.Triggers.Select(static one => ("trigger",
                $"{one.Kind} {WithPrefix(one.Source, one.Prefix)}{(one.Path is null ? "" : $" to {one.Path}")}"
                    + (one.TimeZone is null ? "" : $", in {one.TimeZone}") + (one.IsDisabled ? ", disabled" : ""))),
            ("outbound", string.Join(", ", settings.Outbound)), ("receipts", settings.HasReceipts ? "on" : ""),
            ("runtime", $"{settings.Runtime}"),
            ("limits", settings.Process is not null ? $"{Units.Bytes(limits.MemoryBytes)} per {limited}"
                : string.Create(CultureInfo.InvariantCulture,
                    $"{limits.Fuel:N0} fuel, {Units.Bytes(limits.MemoryBytes)}, {limits.Seconds} s")),
            ("dead letters", detail.DeadLetters == 0 ? "0"
                : $"{detail.DeadLetters}; see `quil queue peek {detail.DeadLetterQueue}`"),
            .. (detail.Warnings ?? []).Select(static text => ("warning", text)),
        ];
    }

    static string WithPrefix(string name, string prefix) => prefix.Length == 0 ? name : $"{name}/{prefix}";

    static void PrintPorts(CliContext context, Printer print, IReadOnlyList<AppPortView> ports)
    {
        var rows = ports.SelectMany(static port => port.Nodes.Select(node => (port.Port, On: node))).ToList();
        if (rows is [])
            return;
        context.Print("");
        print.Table(rows, new("PORT", row => $"{row.Port}"), new("NODE", row => row.On.Node),
            new("STATE", row => row.On.State), new("ADDRESS", row => row.On.Address ?? ""),
            new("OPEN", row => $"{row.On.Open}", Right: true), new("TOTAL", row => $"{row.On.Total}", Right: true),
            new("FAILED", row => $"{row.On.Failed}", Right: true));
        foreach (var (port, on) in rows.Where(static row => (row.On.Problem ?? row.On.LastFailure) is not null))
            context.PrintWrapped($"port {port} on {on.Node}: {on.Problem ?? $"the last failure: {on.LastFailure}"}");
    }

    static void PrintSchedules(CliContext context, Printer print, IReadOnlyList<AppScheduleView> schedules)
    {
        context.Print("");
        print.Table(schedules, ScheduleCommand.Columns);
        ScheduleCommand.PrintErrors(context, schedules);
    }

    static void PrintTables(CliContext context, Printer print, AppDetailView detail)
    {
        if (detail.Instances is { } instances)
        {
            context.Print("");
            InstanceVerbs.Print(context, print, instances);
        }
        PrintPorts(context, print, detail.Ports ?? []);
        if (detail.Schedules is { } schedules)
            PrintSchedules(context, print, schedules);
        context.Print("");
        print.Table(detail.App.Nodes, new("NODE", node => node.Node), new("STATE", node => node.State),
            new("VERSION", node => $"{node.Version}", Right: true),
            new("RUNNING", node => node.Version is null ? "" : $"{node.Running}", Right: true),
            new("CALLS", node => node.Version is null ? "" : $"{node.Calls}", Right: true),
            new("ERRORS", node => string.Join(", ", node.Errors.Select(error => $"{error.Value} {error.Key}"))));
        context.Print("");
        var live = detail.App.Formation?.State == "failed" ? 0 : detail.App.Version;
        print.Table(detail.Versions, new("VERSION", one => $"{one.Version}"), new("DEPLOYED", one => one.Deployed),
            new("BY", one => one.PromotedFrom is { } source ? $"promotion of {source}" : one.Caller ?? one.User),
            new("LIVE", one => one.Version == live ? "yes" : ""),
            new("COMMIT", one => $"{one.Commit?[..7]} {one.Subject}".Trim()));
    }
}
