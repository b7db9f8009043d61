using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Tells the user what a deploy runs, keeps and publishes.</summary>
sealed class PlanPrinter(CliContext context, ParseResult parsed)
{
    const int PortsShownMax = 12;

    public void PrintDryRun(DeployPlan plan, bool showsSecrets)
    {
        var (view, print) = (PlanView.Of(plan, showsSecrets), context.Printer(parsed));
        if (!print.IsTable)
        {
            print.One(view, PlanJson.Default.PlanView);
            return;
        }
        context.Print(view.Files is [] ? view.Name : $"{view.Name}, from {string.Join(" and ", view.Files)}");
        Section(
        [
            .. view.Processes.Select(static one => (one.Key, (string?)one.Value)),
            ("keeps", string.Join(", ", view.Volumes)),
            ("URL", DescribeUrl(view, plan.Project.Flags)),
            ("public TCP", view.Tcp.Count == 0 ? "none; all other ports are private"
                : string.Join(", ", view.Tcp.Select(static one => $"{one.Key} to {one.Value}"))),
            ("outbound", view.Outbound is [] ? "none"
                : $"{string.Join(", ", view.Outbound)}, as far as the nodes' quil.apps.outbound allows"),
        ]);
        foreach (var service in view.Services)
        {
            context.Print($"service {service.Name}");
            Section(Describe(service, showsSecrets));
        }
        SayRemarks(plan);
        if (view.Services is [_, ..])
            context.Say(parsed, "note: the VOLUME paths of the images are kept too");
        var hidesValues = !showsSecrets && !context.IsInBuild
            && view.Services.Any(static one => one.Environment.Count > 0);
        context.Say(parsed, $"nothing was deployed{(hidesValues ? "; --show-secrets adds the values" : "")}");

        void Section(IEnumerable<(string Name, string? Text)> lines)
        {
            print.Fields([.. lines.Where(one => one.Text is [_, ..]).Select(one => ($"  {one.Name,-10}", one.Text!))]);
            context.Print("");
        }
    }

    public void SayRemarks(DeployPlan plan)
    {
        foreach (var remark in plan.AllRemarks())
            context.Say(parsed, remark);
        plan.Notes().ForEach(note => context.Say(parsed, $"note: {note}"));
        plan.Warnings().ForEach(warning => context.Complain($"warning: {warning}"));
    }

    /// <summary>A few lines for each service, once its image is known.</summary>
    public void SayServices(DeployPlan plan, IReadOnlyList<StackService> services)
    {
        var mask = new SecretMask(showsSecrets: false, plan.Compose);
        foreach (var service in services.Select(one => ServicePlanView.Of(one, plan, mask)))
        {
            var role = plan.Compose?.Web is { } web && web.Service == service.Name
                ? $"; the app's URL leads to its port {web.Port}"
                : service.Exports is [] ? "" : $"; the app finds it in {string.Join(", ", service.Exports)}";
            context.Say(parsed, $"service {service.Name}: {service.Image}{role}");
            foreach (var mount in service.Mounts.Where(static one => one.KeptAt is not null))
                context.Say(parsed, $"  keeps {Describe(mount)}");
        }
    }

    public void SayNextSteps(string app, IReadOnlyList<StackService> services)
    {
        if (services is [] || !context.Printer(parsed).IsTable)
            return;
        List<(string Command, string Purpose)> steps =
            [($"ps {app}", "the state of each service"), ($"logs {app} --follow", "their output")];
        var databases =
            from service in services
            from port in service.Ports.Concat(service.Image?.Ports ?? [])
            where WebChoice.IsDatabase(port)
            select ($"forward {app} {service.Name}:{port}", $"reach {service.Name} from this machine");
        steps.AddRange(databases.Take(1));
        var (width, home) = (steps.Max(static one => one.Command.Length), context.HomeOption(context.HomeOf(parsed)));
        foreach (var (command, purpose) in steps)
            context.Say(parsed, $"  {context.Launcher} app {command.PadRight(width)}{home}  # {purpose}");
    }

    static string DescribeUrl(PlanView view, DeployFlags flags) => view switch
    {
        { Web: null } => "none",
        { IsPublic: true } => $"leads to {view.Web}; public",
        _ when flags.IsPublic is null => $"leads to {view.Web}; private, "
            + $"unless this or an earlier deploy has {flags.Advice.Flag(BuildFlags.Public)}",
        _ => $"leads to {view.Web}; private",
    };

    static List<(string, string?)> Describe(ServicePlanView service, bool showsSecrets) =>
    [
        ("image", service.Image),
        ("entrypoint", Line(service.Entrypoint)),
        ("command", Line(service.Command)),
        ("user", service.User),
        ("folder", service.WorkingDirectory),
        .. showsSecrets ? service.Environment.Select(static one => ("variable", $"{one.Key}={one.Value}"))
            : [("variables", string.Join(", ", service.Environment.Keys))],
        ("provides", string.Join(", ", service.Exports)),
        .. service.Mounts.Select(static mount => (mount.KeptAt is null ? "mounts" : "keeps", Describe(mount))),
        ("ports", string.Join(", ", service.Ports.Take(PortsShownMax))
            + (service.Ports.Count > PortsShownMax ? ", ..." : "")),
        ("also named", string.Join(", ", service.HostNames.Skip(1))),
        ("waits for", string.Join(", ", service.DependsOn.Select(static one => $"{one.Key} ({one.Value})"))),
        ("health", Line(service.HealthCheck)),
        ("memory", $"up to {Units.Bytes(service.MemoryBytes)}"),
    ];

    static string? Line(IReadOnlyList<string>? words)
        => words is null ? null : words is [] ? "none" : string.Join(' ', words.Select(ShellWord.Quote));

    static string Describe(MountPlanView mount)
    {
        var content = mount switch
        {
            { Type: MountPlanView.Tmpfs } => "in memory",
            { Type: MountPlanView.File } => "stored as a secret",
            { Type: MountPlanView.Volume } => mount.Source is null ? "its own volume" : $"the volume {mount.Source}",
            { UploadedFiles: 0 } => $"a volume for {mount.Source}, which starts empty",
            _ => $"{Units.Count(mount.UploadedFiles, "file")} from {mount.Source}, {Units.Bytes(mount.UploadedBytes)}",
        };
        return $"{mount.Target} ({content}{(mount.IsReadOnly ? ", read-only" : "")})";
    }
}
