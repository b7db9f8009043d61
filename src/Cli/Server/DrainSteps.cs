namespace QuilActors.Cli.Server;

/// <summary>Drains or resumes a server or a host, and reports each app's progress.</summary>
/// <param name="group">The word after <c>quil</c>.</param>
sealed class DrainSteps(CliContext context, ParseResult parsed, AdminClient admin, string group)
{
    public required LinesRoute<DrainView> Drain { private get; init; }

    public required AdminRoute<DrainView> Resume { private get; init; }

    public required LinesRoute<DrainView> Rebalance { private get; init; }

    public static Option<bool> StaysOption()
        => new("--no-move") { Description = "leave the running apps where they are" };

    public static DrainSteps OfServer(CliContext context, ParseResult parsed, AdminClient admin, string name)
        => new(context, parsed, admin, "server")
        {
            Drain = ServerRoutes.Drain.With(ServerRoutes.Server, name),
            Resume = ServerRoutes.Resume.With(ServerRoutes.Server, name),
            Rebalance = ServerRoutes.Rebalance.With(ServerRoutes.Server, name),
        };

    public static DrainSteps OfHost(CliContext context, ParseResult parsed, AdminClient admin, string name)
        => new(context, parsed, admin, "host")
        {
            Drain = HostRoutes.Drain.With(HostRoutes.Host, name),
            Resume = HostRoutes.Resume.With(HostRoutes.Host, name),
            Rebalance = HostRoutes.Rebalance.With(HostRoutes.Host, name),
        };

    public async Task DrainAsync(Printer print, bool discardsFiles, CancellationToken cancel)
    {
        DrainView? view = null;
        while (view?.Pending.All(static one => one.IsBlocked) != true)
            view = await FollowAsync(Drain.With(AppRoutes.DiscardFiles, discardsFiles), view, cancel);
        RequireDone(view);
        print.One(view, ServerJson.Default.DrainView, ("drained", view.Server));
        context.Say(parsed, $"you can stop it now; afterwards, run `{ResumeCommand(view)}`");
    }

    public async Task ResumeAsync(Printer print, bool appsStay, CancellationToken cancel)
    {
        var view = await admin.CallAsync(Resume, cancel);
        if (!appsStay && !await TryRebalanceAsync(cancel))
        {
            context.Say(parsed,
                $"it may not have its share of the apps yet; repeat this when all {group}s are up and upgraded");
        }
        print.One(view, ServerJson.Default.DrainView, ("resumed", view.Server));
    }

    async Task<DrainView?> FollowAsync(LinesRoute<DrainView> route, DrainView? view, CancellationToken cancel)
    {
        await foreach (var now in admin.LinesAsync(route, cancel))
        {
            foreach (var app in now.Pending.Except(view?.Pending ?? []))
                context.Say(parsed, $"{app.App}: {app.Reason}");
            view = now;
        }
        return view;
    }

    async Task<bool> TryRebalanceAsync(CancellationToken cancel)
    {
        try
        {
            return await FollowAsync(Rebalance, null, cancel) is { Pending: [] };
        }
        catch (CliException)
        {
            // The machine is resumed all the same.
            return false;
        }
    }

    void RequireDone(DrainView view)
    {
        if (!view.IsDrained)
            throw new CliException(ExitCode.Conflict, "Resumed", $"{view.Server} was resumed during the drain");
        if (view.Pending.Count == 0)
            return;
        var cause = view.Pending is [{ App: PendingAppView.Dns } dns] ? $"{view.Server} is still in DNS: {dns.Reason}"
            : $"no other {group} runs {string.Join("; ", view.Pending.Select(one => $"{one.App} ({one.Reason})"))}";
        throw new CliException(ExitCode.Conflict, "Incomplete", cause,
            $"correct that and repeat this command, or end the drain with `{ResumeCommand(view)}`");
    }

    string ResumeCommand(DrainView view) => $"quil {group} resume {view.Server}";
}
