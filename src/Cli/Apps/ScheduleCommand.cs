namespace QuilActors.Cli.Apps;

/// <summary><c>quil app schedule</c>.</summary>
static class ScheduleCommand
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Build(CliContext context)
        => Verb.Group("schedule", "List an app's schedules, or run one now", List(context), Run(context));

    /// <summary>The columns after a schedule's number.</summary>
    public static Column<AppScheduleView>[] Columns =>
    [
        new("SCHEDULE", one => $"{one.Schedule} {one.TimeZone}".TrimEnd()), new("STATE", one => one.State),
        new("NEXT", one => one.Next), new("LAST", one => one.Ended), Count("RUNS", one => one.Runs),
        Count("FAILED", one => one.Failures), Count("SKIPPED", one => one.Skips),
        new("COMMAND", one => one.Command == "" ? $"an event for {one.Path ?? "scheduled()"}"
            : one.Service is null ? one.Command : $"{one.Service}: {one.Command}"),
    ];

    public static void PrintErrors(CliContext context, IEnumerable<AppScheduleView> schedules)
    {
        foreach (var failed in schedules.Where(static one => one.Error is not null))
            context.PrintWrapped($"the last run of `{failed.Command}` failed: {failed.Error}");
    }

    static Column<AppScheduleView> Count(string title, Func<AppScheduleView, long> count)
        => new(title, one => one.Command == "" ? "" : $"{count(one)}", Right: true);

    static Command List(CliContext context)
    {
        var app = new AppArgument();
        return Verb.Ask(context, "ls", "List the schedules", async (parsed, admin, print, cancel) =>
        {
            var all = (await admin.CallAsync(app.Route(parsed, AppScheduleRoutes.List), cancel)).Items;
            print.List(all, AppViewJson.Default.AppScheduleView,
                [new("NUMBER", one => $"{one.Number}", Right: true), .. Columns]);
            if (print.IsTable)
                PrintErrors(context, all);
        }, app);
    }

    static Command Run(CliContext context)
    {
        var app = new AppArgument();
        var schedule = new Argument<string?>("schedule")
        { Description = "its number, command or path; by default the only one", Arity = ArgumentArity.ZeroOrOne };
        var detach = new Option<bool>("--detach") { Description = "do not wait for the end of its command" };
        return Verb.Ask(context, "run", "Run a schedule now, beside its usual times",
            async (parsed, admin, print, cancel) =>
            {
                var run = await admin.CallAsync(
                    app.Route(parsed, AppScheduleRoutes.Start), new(parsed.GetValue(schedule)), cancel);
                var (isCommand, name) = (run.Command != "", parsed.GetValue(app));
                var waits = isCommand && !parsed.GetValue(detach);
                context.Say(parsed, $"`quil app logs {name}{(isCommand ? " --service run" : "")} -f` has its output");
                if (waits)
                    run = await AwaitEndAsync(admin, app.Route(parsed, AppScheduleRoutes.List), run, cancel);
                print.One(run, AppViewJson.Default.AppScheduleView,
                    (waits ? "succeeded" : "queued", isCommand ? run.Command : run.Schedule));
            }, app, schedule, detach);
    }

    /// <exception cref="CliException">The run has failed.</exception>
    static async Task<AppScheduleView> AwaitEndAsync(
        AdminClient admin, AdminRoute<ItemList<AppScheduleView>> list, AppScheduleView due, CancellationToken cancel)
    {
        while (true)
        {
            // A deploy may change the numbers.
            var now = (await admin.CallAsync(list, cancel)).Items.FirstOrDefault(one => Key(one) == Key(due));
            if (now?.Runs > due.Runs)
                return now.Error is null ? now : throw new CliException(ExitCode.Failed, "RunFailed", now.Error);
            if (now is null or { State: "idle" })
                throw new CliException(ExitCode.Failed, "RunFailed", "the app was disabled, or its schedule changed");
            await Task.Delay(PollInterval, cancel);
        }

        static (string, string?, string, string?) Key(AppScheduleView one)
            => (one.Schedule, one.TimeZone, one.Command, one.Service);
    }
}
