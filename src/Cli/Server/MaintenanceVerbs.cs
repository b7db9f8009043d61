using QuilActors.Protocols.Frames;

namespace QuilActors.Cli.Server;

/// <summary><c>quil server ls</c>, <c>drain</c> and <c>resume</c>.</summary>
static class MaintenanceVerbs
{
    const string Unknown = "-";

    public static Command List(CliContext context) => Verb.Ask(context, "ls",
        "List the servers with their versions, load, disks and round trips", async (parsed, admin, print, cancel) =>
    {
        var servers = (await admin.CallAsync(ServerRoutes.List, cancel)).Items;
        print.List(servers, ServerJson.Default.ServerView,
            new("NAME", static one => one.Name), new("STATE", StateOf),
            new("ADDRESS", static one => one.Host ?? Unknown),
            new("VERSION", static one => one.Version ?? Unknown),
            new("APPS", static one => one.Apps is { } apps ? $"{apps}" : Unknown, Right: true),
            new("LOAD", static one => one.Usage is { Load: { } load } use ? $"{load:0.0}/{use.Cores}" : Unknown),
            new("FREE RAM", static one => one.Usage?.FreeMemoryBytes is { } free ? Units.Bytes(free) : Unknown),
            new("FREE DISK", static one => one.Usage is { } use ? DiskOf(use) : Unknown),
            new("ROUND TRIP", static one => one.RoundTripMilliseconds is { } time ? $"{time:0.0} ms" : Unknown),
            new("KEY", static one => $"{one.PublicKey}", WideOnly: true));
        foreach (var server in servers.Where(static one => one.Usage?.Fault is not null))
            context.Say(parsed, $"{server.Name}: {server.Usage!.Fault}");
    });

    public static Command Drain(CliContext context)
    {
        var name = NameArgument();
        const string What = "Move a server's apps to the others, so that it can be stopped";
        return Verb.Ask(context, "drain", What, async (parsed, admin, print, cancel) =>
        {
            var server = parsed.GetValue(name) ?? await OwnNameAsync(context, parsed, admin, cancel);
            var route = ServerRoutes.Drain.With(ServerRoutes.Server, server);
            DrainView? view = null;
            while (view?.Pending.All(static one => one.IsBlocked) != true)
            {
                await foreach (var now in admin.LinesAsync(route, cancel))
                {
                    foreach (var app in now.Pending.Except(view?.Pending ?? []))
                        context.Say(parsed, $"{app.App}: {app.Reason}");
                    view = now;
                }
            }
            RequireDone(view);
            print.One(view, ServerJson.Default.DrainView, ("drained", view.Server));
            context.Say(parsed, $"you can stop it now; afterwards, run `quil server resume {view.Server}`");
        }, name);
    }

    public static Command Resume(CliContext context)
    {
        var name = NameArgument();
        var stays = new Option<bool>("--no-move") { Description = "leave the running apps where they are" };
        const string What = "Let a server run apps again, and move its share of them to it";
        return Verb.Ask(context, "resume", What, async (parsed, admin, print, cancel) =>
        {
            var server = parsed.GetValue(name) ?? await OwnNameAsync(context, parsed, admin, cancel);
            var view = await admin.CallAsync(ServerRoutes.Resume.With(ServerRoutes.Server, server), cancel);
            if (!parsed.GetValue(stays) && !await TryRebalanceAsync(admin, server, Say, cancel))
                Say("it may not have its share of the apps yet; repeat this when all servers are up and upgraded");
            print.One(view, ServerJson.Default.DrainView, ("resumed", view.Server));

            void Say(string text) => context.Say(parsed, text);
        }, name, stays);
    }

    static async Task<bool> TryRebalanceAsync(
        AdminClient admin, string server, Action<string> say, CancellationToken cancel)
    {
        DrainView? view = null;
        try
        {
            var route = ServerRoutes.Rebalance.With(ServerRoutes.Server, server);
            await foreach (var now in admin.LinesAsync(route, cancel))
            {
                foreach (var app in now.Pending.Except(view?.Pending ?? []))
                    say($"{app.App}: {app.Reason}");
                view = now;
            }
        }
        catch (CliException)
        {
            // The server is resumed all the same, also by a node of 0.5.0, which lacks the route.
        }
        return view?.Pending is [];
    }

    static void RequireDone(DrainView view)
    {
        if (!view.IsDrained)
            throw new CliException(ExitCode.Conflict, "Resumed", $"{view.Server} was resumed during the drain");
        if (view.Pending.Count == 0)
            return;
        var cause = view.Pending is [{ App: PendingAppView.Dns } dns] ? $"{view.Server} is still in DNS: {dns.Reason}"
            : $"no other server runs {string.Join("; ", view.Pending.Select(one => $"{one.App} ({one.Reason})"))}";
        throw new CliException(ExitCode.Conflict, "Incomplete", cause,
            $"correct that and repeat this command, or end the drain with `quil server resume {view.Server}`");
    }

    static Argument<string?> NameArgument()
        => new("server") { Description = "a name from `quil server ls` (default: this one)", Arity = new(0, 1) };

    /// <summary>A network's domain leads to any of its servers.</summary>
    static async Task<string> OwnNameAsync(
        CliContext context, ParseResult parsed, AdminClient admin, CancellationToken cancel) => context.IsRemote(parsed)
        ? throw new CliException(ExitCode.Usage, "Usage", "name the server", "`quil server ls` lists them")
        : (await admin.CallAsync(NodeRoutes.GetStatus, cancel)).Name;

    static string DiskOf(ServerUsage use)
        => $"{Units.Bytes(use.FreeDiskBytes)} ({100.0 * use.FreeDiskBytes / use.DiskBytes:0}%)";

    static string StateOf(ServerView server)
    {
        var state = server switch
        {
            { IsReachable: false } => "down",
            { Usage: null } => "up",
            { Usage.Fault: null } => "ready",
            _ => "not ready",
        };
        if (server.Membership != nameof(MemberState.Active))
            state += $", {server.Membership.ToLowerInvariant()}";
        return server.IsDrained != true ? state : $"{state}, {(server.Apps > 0 ? "draining" : "drained")}";
    }
}
