using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app job</c>.</summary>
static class JobCommand
{
    static AppJobJson Json => AppJobJson.Default;

    public static Command Build(CliContext context) => Verb.Group("job", "Run an app or a WASI command over a bucket",
        Run(context), List(context), Show(context), Cancel(context));

    static Command Run(CliContext context)
    {
        var program = new Argument<string>("app") { Description = "app name, or the .wasm file of a WASI command" };
        var over = new Option<string>("--over") { Description = "the input, as BUCKET[/PREFIX]", Required = true };
        var output = new Option<string>("--out") { Description = "the output, as BUCKET[/PREFIX]", Required = true };
        var rounds = new Option<int>("--rounds")
        {
            Description = "how often an app maps and reduces; each round gets the previous result",
            DefaultValueFactory = _ => 1,
        };
        var detach = new Option<bool>("--detach") { Description = "do not wait for the job to end" };
        var command = new CommandJobOptions();
        return Verb.Ask(context, "run", "Start a job and show its progress", async (parsed, admin, print, cancel) =>
        {
            var job = await StartAsync(parsed, admin, cancel);
            if (job.Warning is { } warning)
                context.Complain($"warning: {Plain.Line(warning)}");
            if (parsed.GetValue(detach))
                Print(context, print, job);
            else
                Finish(context, print, await new JobProgress(context, parsed, admin).FollowAsync(job, cancel));
        }, [program, over, output, rounds, detach, .. command.Symbols]);

        async Task<AppJobView> StartAsync(ParseResult parsed, AdminClient admin, CancellationToken cancel)
        {
            var (name, from, to) = (parsed.GetValue(program)!, parsed.GetValue(over)!, parsed.GetValue(output)!);
            if (AppArgument.NameIn(name) is { } app)
            {
                if (command.FindGiven(parsed) is { } given)
                    throw Misuse($"the job of an app takes no {given}", $"if {name} is a file, write ./{name}");
                return await admin.CallAsync(AppJobRoutes.Start.With(AppRoutes.App, app),
                    new AppJobRequest(from, to, parsed.GetValue(rounds)), cancel);
            }
            if (parsed.GetValue(rounds) != 1)
                throw Misuse("the job of a command takes no --rounds", "run another job over its output");
            var request = await command.RequestAsync(parsed, name, from, to, cancel);
            context.Say(parsed, $"compiling {name}; a large module takes minutes the first time");
            return await admin.CallAsync(CommandJobRoutes.Start, request, cancel);
        }
    }

    static Command List(CliContext context)
    {
        var app = new AppArgument
        {
            Description = "app name; without it, the jobs of commands are listed",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return Verb.Ask(context, "ls", "List running and recent jobs", async (parsed, admin, print, cancel) =>
        {
            var isApp = parsed.GetResult(app) is { Tokens.Count: > 0 };
            var route = isApp ? app.Route(parsed, AppJobRoutes.List) : CommandJobRoutes.List;
            print.List((await admin.CallAsync(route, cancel)).Items, Json.AppJobView,
                new("JOB", job => job.Id), new("STATE", job => job.State),
                isApp ? new("ROUND", job => $"{job.Round}/{job.Rounds}", Right: true)
                    : new("COMMAND", job => job.Command!.Name),
                new("OBJECTS", job => $"{job.Mapped}/{JobProgress.TotalOf(job)}", Right: true),
                new("STARTED", job => job.Started), new("INPUT", job => job.Over),
                new("OUTPUT", job => job.Out, WideOnly: true));
        }, app);
    }

    static Command Show(CliContext context)
    {
        var named = new JobArguments();
        var wait = new Option<bool>("--wait") { Description = "show progress until the job ends, and fail if it does" };
        return named.AddTo(Verb.Ask(context, "show", "Show a job's progress or result", ShowAsync, wait));

        async Task ShowAsync(ParseResult parsed, AdminClient admin, Printer print, CancellationToken cancel)
        {
            var job = await admin.CallAsync(named.Route(parsed, AppJobRoutes.Get, CommandJobRoutes.Get), cancel);
            if (parsed.GetValue(wait))
                Finish(context, print, await new JobProgress(context, parsed, admin).FollowAsync(job, cancel));
            else
                Print(context, print, job);
        }
    }

    static Command Cancel(CliContext context)
    {
        var named = new JobArguments();
        return named.AddTo(Verb.Ask(context, "cancel", "Stop a job and keep its results",
            async (parsed, admin, print, cancel) => Print(context, print,
                await admin.CallAsync(named.Route(parsed, AppJobRoutes.Cancel, CommandJobRoutes.Cancel), cancel))));
    }

    static CliException Misuse(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);

    static void Finish(CliContext context, Printer print, AppJobView job)
    {
        Print(context, print, job);
        if (job.State == nameof(JobState.Cancelled))
            throw new CliException(ExitCode.Failed, "JobCancelled", $"the job {job.Id} was cancelled");
        if (job.State != nameof(JobState.Succeeded))
            throw new CliException(ExitCode.Failed, "JobFailed", $"the job {job.Id} failed: {JobProgress.ErrorOf(job)}",
                job.Command is null ? $"see `quil app logs {job.App}`"
                    : "remove the cause and run it again; it then computes only what is missing or changed");
    }

    static void Print(CliContext context, Printer print, AppJobView job)
    {
        var command = job.Command;
        (string Name, string? Value)[] lines =
        [
            ("job", job.Id),
            command is null ? ("app", $"{job.App}, version {job.Version}")
                : ("command", string.Join(' ', [command.Name, .. command.Arguments ?? []])),
            ("state", job.State), ("progress", JobProgress.TextOf(job)),
            ("fuel", command?.Fuel.ToString("N0", CultureInfo.InvariantCulture)),
            ("input", job.Over), ("output", job.Out),
            ("started", print.Time(job.Started)), ("ended", job.Ended is { } ended ? print.Time(ended) : null),
            ("result", job.Result), ("error", JobProgress.ErrorOf(job)), ("all errors", command?.Errors),
            ("warnings", command?.Logs), .. MarketJobReport.Lines(job.Market),
        ];
        print.One(job, Json.AppJobView,
            [.. lines.Where(line => line.Value is not null).Select(line => (line.Name, line.Value!))]);
        foreach (var failure in print.IsTable ? command?.Failures ?? [] : [])
        {
            context.Print("\n" + Plain.Line($"{failure.Key}: {failure.Error}"));
            foreach (var line in failure.Log.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
                context.Print($"  {Plain.Line(line)}");
        }
    }
}
