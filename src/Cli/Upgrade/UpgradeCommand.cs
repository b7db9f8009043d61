using System.Diagnostics;

namespace QuilActors.Cli.Upgrade;

/// <summary><c>quil upgrade</c>: shows the levels that the members support, and raises the network's.</summary>
static class UpgradeCommand
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1), HintAfter = TimeSpan.FromMinutes(2);

    public static Command Build(CliContext context)
    {
        const string what = "Show the network's level and the levels that its members support";
        var command = Verb.Ask(context, "upgrade", what, async (_, admin, print, cancel)
            => Print(context, print, await ReadAsync(admin, cancel)));
        command.Add(Finish(context));
        return command;
    }

    static Command Finish(CliContext context)
    {
        var without = new Option<string[]>("--without")
        {
            Description = "members or hosts that may be older or down; they cannot take part until they are upgraded",
            HelpName = "members",
            AllowMultipleArgumentsPerToken = true,
        };
        const string what = "Raise the network's level; older versions cannot run afterwards";
        return Verb.Ask(context, "finish", what, async (parsed, admin, print, cancel) =>
        {
            var request = new FinishUpgradeRequest([.. (parsed.GetValue(without) ?? []).SelectMany(
                static names => names.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries))]);
            Print(context, print, await RaiseAsync(admin, request, line => context.Say(parsed, line), cancel));
        }, without);
    }

    static async Task<UpgradeView> ReadAsync(AdminClient admin, CancellationToken cancel)
    {
        try
        {
            return await admin.CallAsync(UpgradeRoutes.Get, cancel);
        }
        catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
        {
            throw new CliException(ExitCode.Conflict, "NoLevels", "this node is not a member, and has no level",
                "choose a member with --node; a validator votes with `quil market upgrade`");
        }
    }

    static async Task<UpgradeView> RaiseAsync(
        AdminClient admin, FinishUpgradeRequest request, Action<string> say, CancellationToken cancel)
    {
        // Reports a holder, which has neither route.
        await ReadAsync(admin, cancel);
        var (started, told) = (Stopwatch.GetTimestamp(), "");
        while (true)
        {
            var view = await admin.CallAsync(UpgradeRoutes.Finish, request, cancel);
            if (view.Level >= view.Highest)
                return view;
            var step = (view.IsRising ? "the members have voted; waiting for finality" : "collecting the votes")
                + (Stopwatch.GetElapsedTime(started) > HintAfter ? " (`quil status` shows delays) ..." : " ...");
            if (step != told)
                say(told = step);
            await Task.Delay(PollInterval, cancel);
        }
    }

    static void Print(CliContext context, Printer print, UpgradeView view)
    {
        if (!print.IsTable)
        {
            print.One(view, UpgradeJson.Default.UpgradeView);
            return;
        }
        print.Table(view.Members,
            new("NODE", member => member.Name),
            new("STATE", member => member.State),
            new("SUPPORTS", member => member.Supports is { } level ? $"level {level}" : "no answer"),
            new("KEY", member => member.PublicKey.ToString(), WideOnly: true));
        context.Print($"the network runs at level {view.Level}; {UpgradeCheck.NextStep(view) ?? "nothing to do"}");
    }
}
