using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app job</c>.</summary>
static class JobCommand
{
    static AppJobJson Json => AppJobJson.Default;

    public static Command Build(CliContext context) => Verb.Group("job", "Map and reduce over a bucket on all members",
        Run(context), List(context), Show(context), Cancel(context));

    static Command Run(CliContext context)
    {
        var app = new AppArgument();
        var over = new Option<string>("--over") { Description = "the input, as BUCKET[/PREFIX]", Required = true };
        var output = new Option<string>("--out") { Description = "the output, as BUCKET[/PREFIX]", Required = true };
        var rounds = new Option<int>("--rounds")
        {
            Description = "how often to map and reduce; each round gets the previous result",
            DefaultValueFactory = _ => 1,
        };
        var detach = new Option<bool>("--detach") { Description = "do not wait for the job to end" };
        return Verb.Ask(context, "run", "Start a job and show its progress", async (parsed, admin, print, cancel) =>
        {
            var request = new AppJobRequest(parsed.GetValue(over)!, parsed.GetValue(output)!, parsed.GetValue(rounds));
            var job = await admin.CallAsync(app.Route(parsed, AppJobRoutes.Start), request, cancel);
            if (parsed.GetValue(detach))
                Print(print, job);
            else
                Finish(print, await new JobProgress(context, parsed, admin).FollowAsync(job, cancel));
        }, app, over, output, rounds, detach);
    }

    static Command List(CliContext context)
    {
        var app = new AppArgument();
        return Verb.Ask(context, "ls", "List an app's running and recent jobs", async (parsed, admin, print, cancel)
            => print.List((await admin.CallAsync(app.Route(parsed, AppJobRoutes.List), cancel)).Items, Json.AppJobView,
                new("JOB", job => job.Id), new("STATE", job => job.State),
                new("ROUND", job => $"{job.Round}/{job.Rounds}", Right: true),
                new("OBJECTS", job => $"{job.Mapped}/{job.Objects}", Right: true), new("STARTED", job => job.Started),
                new("INPUT", job => job.Over), new("OUTPUT", job => job.Out, WideOnly: true)), app);
    }

    static Command Show(CliContext context)
    {
        var (app, id) = (new AppArgument(), IdArgument());
        var wait = new Option<bool>("--wait") { Description = "show progress until the job ends, and fail if it does" };
        return Verb.Ask(context, "show", "Show a job's progress or result", async (parsed, admin, print, cancel) =>
        {
            var job = await admin.CallAsync(
                app.Route(parsed, AppJobRoutes.Get).With(AppJobRoutes.Job, parsed.GetValue(id)), cancel);
            if (parsed.GetValue(wait))
                Finish(print, await new JobProgress(context, parsed, admin).FollowAsync(job, cancel));
            else
                Print(print, job);
        }, app, id, wait);
    }

    static Command Cancel(CliContext context)
    {
        var (app, id) = (new AppArgument(), IdArgument());
        return Verb.Ask(context, "cancel", "Stop a job and keep its results", async (parsed, admin, print, cancel)
            => Print(print, await admin.CallAsync(
                app.Route(parsed, AppJobRoutes.Cancel).With(AppJobRoutes.Job, parsed.GetValue(id)), cancel)), app, id);
    }

    static Argument<string> IdArgument() => new("job")
    {
        Description = "job id",
        CustomParser = result =>
        {
            var id = result.Tokens[0].Value.Trim();
            if (id.Length == 0 || !id.All(char.IsAsciiHexDigit))
                result.AddError($"'{id}' is not a job id; see `quil app job ls`");
            return id;
        },
    };

    static void Finish(Printer print, AppJobView job)
    {
        Print(print, job);
        if (job.State == nameof(JobState.Cancelled))
            throw new CliException(ExitCode.Failed, "JobCancelled", $"the job {job.Id} was cancelled");
        if (job.State != nameof(JobState.Succeeded))
            throw new CliException(ExitCode.Failed, "JobFailed", $"the job {job.Id} failed: {JobProgress.ErrorOf(job)}",
                $"see `quil app logs {job.App}`");
    }

    static void Print(Printer print, AppJobView job)
    {
        (string Name, string? Value)[] lines =
        [
            ("job", job.Id), ("app", $"{job.App}, version {job.Version}"), ("state", job.State),
            ("progress", JobProgress.TextOf(job)), ("input", job.Over), ("output", job.Out),
            ("started", print.Time(job.Started)), ("ended", job.Ended is { } ended ? print.Time(ended) : null),
            ("result", job.Result), ("error", JobProgress.ErrorOf(job)),
        ];
        print.One(job, Json.AppJobView,
            [.. lines.Where(line => line.Value is not null).Select(line => (line.Name, line.Value!))]);
    }
}
