using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary><c>quil server settings</c> and <c>set</c>.</summary>
static class SettingsVerbs
{
    /// <summary>Polls without a restart, after which the remaining servers are taken to be held up.</summary>
    const int IdlePollsMax = 10;

    const int FailuresMax = 90;

    public static Command Show(CliContext context) => Verb.Ask(context, "settings",
        "Show the shared settings, and where a server differs", async (_, admin, print, cancel)
            => Print(print, await admin.CallAsync(ServerRoutes.GetSettings, cancel)));

    public static Command Set(CliContext context)
    {
        var pairs = new Argument<string[]>("path=value")
        { Description = "a shared setting; without a value, it gets its default", Arity = ArgumentArity.OneOrMore };
        const string What = "Change settings on all servers, which restart one at a time";
        return Verb.Ask(context, "set", What, async (parsed, admin, print, cancel) =>
        {
            await admin.CallAsync(ServerRoutes.ChangeSettings, new(parsed.GetValue(pairs)), cancel);
            context.Say(parsed, "the change is stored; the servers apply it even if you interrupt this command");
            var view = await FollowAsync(context, parsed, admin, static _ => true, cancel);
            Print(print, view);
            if (view.Servers.FirstOrDefault(static one => one.Usage?.Settings?.Problem is not null) is { } failed)
            {
                throw new CliException(ExitCode.Conflict, "Incomplete", $"{failed.Name} {StateOf(failed, view)}",
                    "correct that on the server, or set another value");
            }
        }, pairs);
    }

    /// <summary>The step of <c>quil server init</c> that waits until its settings are in effect.</summary>
    public static async Task ShareAsync(
        CliContext context, ParseResult parsed, AdminClient admin, bool hasChanges, CancellationToken cancel)
    {
        try
        {
            await MembershipWait.FollowAsync(context, parsed, FailuresMax, async () =>
            {
                await admin.CallAsync(ServerRoutes.ChangeSettings, new([]), cancel);
                return null;
            }, cancel);
        }
        catch (CliException e) when (e.ExitCode is ExitCode.NotFound or ExitCode.Conflict)
        {
            // It was started before the setup, or is part of a cluster.
            context.Complain($"warning: the running node shares no settings: {e.Message}");
            return;
        }
        var view = await FollowAsync(context, parsed, admin, Concerns, cancel);
        foreach (var server in view.Servers.Where(Concerns))
        {
            if (StateOf(server, view) is { } state)
                context.Complain($"warning: {server.Name} {state}");
        }

        bool Concerns(ServerView server) => hasChanges || server.IsSelf;
    }

    static async Task<SharedSettingsView> FollowAsync(
        CliContext context, ParseResult parsed, AdminClient admin, Func<ServerView, bool> concerns,
        CancellationToken cancel)
    {
        SharedSettingsView view = null!;
        var idlePolls = 0;
        await MembershipWait.FollowAsync(context, parsed, FailuresMax, async () =>
        {
            view = await admin.CallAsync(ServerRoutes.GetSettings, cancel);
            var servers = view.Servers.Where(concerns).ToList();
            var isPending = servers.Exists(one => one.IsReachable && (one.Usage is null
                || one.Usage.Settings?.Revision < view.Revision || one.Usage.Settings?.RestartWaits is not null));
            if (view.Restarting is not { } name || !(isPending || servers.Exists(one => one.Name == name)))
                return isPending && ++idlePolls < IdlePollsMax ? "waiting for the servers ..." : null;
            idlePolls = 0;
            return $"{name} restarts with the new settings ...";
        }, cancel);
        return view;
    }

    /// <summary>Null if the server runs with the network's settings.</summary>
    static string? StateOf(ServerView server, SharedSettingsView view) => server.Usage?.Settings switch
    {
        _ when server.Name == view.Restarting => "is restarting",
        null when server.Usage is null => "does not answer, and applies the settings when it returns",
        null => "has its own settings, because `quil server` has not set it up",
        { Problem: { } problem } => $"cannot apply the settings: {problem}",
        { RestartWaits: { } reason } => $"keeps its old settings until it can restart: {reason}",
        var applied when applied.Revision < view.Revision => "has not seen the last change yet",
        { Differences: [_, ..] paths } => $"has its own {string.Join(", ", paths)}; see `quil status` there",
        _ => null,
    };

    static void Print(Printer print, SharedSettingsView view)
        => print.One(view, ServerJson.Default.SharedSettingsView,
        [
            .. view.Values.Where(static one => one.Key != SharedPaths.Roots).Select(static one => (one.Key, one.Value)),
            .. view.Servers.Select(one => (one.Name, StateOf(one, view) ?? "runs with these settings")),
        ]);
}
