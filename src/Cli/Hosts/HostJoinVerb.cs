using QuilActors.Cli.Doctor;
using QuilActors.Cli.Run;
using QuilActors.Cli.Server;
using QuilActors.Cli.Up;
using QuilActors.Host;
using QuilActors.Host.Hosts;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Cli.Hosts;

/// <summary><c>quil host join</c>: makes this machine a host of a network.</summary>
sealed class HostJoinVerb(CliContext context, ParseResult parsed, ServerSetup setup, HostHome home, bool isService)
{
    readonly NodeService _service = new(home.Layout);

    public static Command Build(CliContext context)
    {
        var setup = new ServerSetup(context);
        var text = new Argument<string?>("token")
        {
            Description = "from `quil host invite`; - reads it from standard input; none starts a host that has joined",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var foreground = new Option<bool>("--foreground")
        { Description = "run the host in this process, in --home; it needs no package, and changes nothing else" };
        return Verb.Plain("join", "Make this machine a host of a network", async (parsed, cancel) =>
        {
            var token = parsed.GetValue(text) is not { } given ? null
                : Parse(given == "-" ? await context.ReadInputAsync(2 * JoinToken.BytesMax, cancel) : given);
            var isService = !parsed.GetValue(foreground);
            if (isService)
                setup.RequireMachine(parsed, isHost: true);
            else
                SpareMemory.LimitArenas();
            var home = new HostHome(isService ? ServerHome.Folder : context.HomeOf(parsed));
            try
            {
                await new HostJoinVerb(context, parsed, setup, home, isService).RunAsync(token, cancel);
                return ExitCode.Ok;
            }
            catch (Refusal refusal)
            {
                throw CliException.From(refusal);
            }
        }, text, setup.Yes, foreground);
    }

    static JoinToken Parse(string text) => JoinToken.Parse(text, Invitee.Host) ?? throw (JoinToken.Parse(text) is null
        ? new CliException(ExitCode.Usage, "BadToken", "the token is incomplete or mistyped",
            "copy the whole line that `quil host invite` prints")
        : new CliException(ExitCode.Usage, "BadToken", "this token invites a server, which gets all keys and data",
            "get one for a host with `quil host invite --pool web`, or use this one with `quil server join`"));

    async Task RunAsync(JoinToken? token, CancellationToken cancel)
    {
        RequireOwnHome(hasToken: token is not null);
        var joining = token is null ? null : new JoiningHost(home, token);
        HostJoinPlan? plan = null;
        if (joining is { HasClaimed: false })
        {
            context.Say(parsed, "checking the token with the network ...");
            var before = DateTimeOffset.UtcNow;
            plan = await joining.CheckAsync(cancel);
            if (joining.NetworkTime is { UnixMilliseconds: var theirs })
            {
                setup.Report(parsed, [Preflight.Clock(
                    "the network", before, DateTimeOffset.FromUnixTimeMilliseconds(theirs), DateTimeOffset.UtcNow)]);
            }
        }
        await PrepareAsync(plan, cancel);
        if (plan is not null && !(plan.Known is not null && await IsReadyAsync(cancel)))
        {
            if (isService)
                await _service.StopAsync(cancel);
            await joining!.ClaimAsync(plan, path => context.Say(parsed,
                $"the files of {plan.Former} are now in {path}; delete them once its apps run elsewhere"), cancel);
        }
        await (isService ? StartServiceAsync(cancel) : RunHereAsync(cancel));
    }

    void RequireOwnHome(bool hasToken)
    {
        if (ServerHome.NodesIn(home.Home) is [_, ..] || ServerHome.Is(home.Home))
        {
            throw new CliException(ExitCode.Conflict, "HomeInUse",
                $"{home.Home} belongs to a member, and a host must not have a network's keys",
                isService ? "run this on the new machine; a server already runs apps" : "name another --home");
        }
        if (!hasToken && !home.HasJoined)
        {
            throw new CliException(ExitCode.Usage, "Usage", "this machine has not joined yet, so it needs a token",
                "get one on a server with `quil host invite --pool web`");
        }
    }

    async Task PrepareAsync(HostJoinPlan? plan, CancellationToken cancel)
    {
        string[] steps = plan is null or { Known: not null } ? [] :
        [
            .. plan.Former is null ? [] : (string[])[$"stop {plan.Former}, which the network no longer has"],
            $"join the pool {plan.Pool}, and let the network's administrators run its apps here",
        ];
        if (isService)
        {
            await setup.PrepareHostAsync(parsed, steps, cancel);
            return;
        }
        if (await _service.AnswersAsync(cancel))
        {
            throw new CliException(ExitCode.Conflict, "Running", $"the host in {home.Home} is already running",
                "see `quil status`; to join again, stop it first");
        }
        if (plan is not null)
            setup.Report(parsed, [MachineChecks.Disk(home.Home), .. await MachineChecks.OfHostAsync(cancel)]);
    }

    async Task<bool> IsReadyAsync(CancellationToken cancel)
    {
        using var admin = AdminClient.ForSocket(home.Layout.AdminSocket, context.TimeoutOf(parsed));
        return await _service.AnswersAsync(cancel)
            && (await admin.CallAsync(HostRoutes.GetOwn, cancel)) is { Problem: null, Pool: not null };
    }

    async Task StartServiceAsync(CancellationToken cancel)
    {
        await ServerMachine.HandOverFilesAsync(cancel);
        context.Say(parsed, $"starting {home.ReadState()!.Name}");
        await _service.StartAsync(cancel);
        await ReportAsync(cancel);
    }

    /// <summary>A host that has joined outlasts an outage of the members, so only its own faults end it.</summary>
    async Task RunHereAsync(CancellationToken cancel)
    {
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([home.Layout.ConfigFile], [], context.Environment));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var running = RunCommand.RunHostAsync(context, settings, context.Error, stop.Token);
        var reporting = ReportAsync(stop.Token);
        try
        {
            if (await Task.WhenAny(running, reporting) == reporting)
                await WarnIfUnconnectedAsync(reporting);
            await running;
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(running, reporting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    async Task WarnIfUnconnectedAsync(Task reporting)
    {
        try
        {
            await reporting;
        }
        catch (CliException e) when (e.ExitCode == ExitCode.Unavailable)
        {
            context.Complain($"warning: {e.Message}");
        }
    }

    async Task ReportAsync(CancellationToken cancel)
    {
        var view = await HostStart.WaitAsync(home.Layout, cancel);
        context.Printer(parsed).One(view, HostViewJson.Default.HostProcessView, ("joined as", view.Name),
            ("pool", view.Pool!));
        context.Say(parsed, $"Deploy an app to it with `quil app deploy FOLDER --pool {view.Pool}`.");
    }
}
