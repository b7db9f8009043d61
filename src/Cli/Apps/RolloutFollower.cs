using System.Diagnostics;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Shows the steps of a rollout and the output of its release command until it ends. Ctrl-C cancels it.
/// </summary>
sealed class RolloutFollower(CliContext context, ParseResult parsed, AdminClient admin, string app, long rollout)
{
    /// <summary>The code of a rollout that has ended without a switch.</summary>
    public const string Failed = "RolloutFailed";

    /// <summary>The rollout does not depend on this command, and outlasts an election or a restart of the node.
    /// </summary>
    static readonly TimeSpan OutageMax = TimeSpan.FromSeconds(30), RetryAfter = TimeSpan.FromSeconds(1);

    static readonly TimeSpan CancelTimeout = TimeSpan.FromSeconds(5);

    string? _logCursor;

    /// <summary>Only a deploy's version is new, so that all its lines in the log are this rollout's.</summary>
    public bool IsDeploy { get; init; }

    public bool IsStack { get; init; }

    /// <summary>The process whose output a deploy shows.</summary>
    public string Shown { get; init; } = AppProcess.ReleaseType;

    public static string WithOutput(string message, IReadOnlyCollection<string> lines)
        => lines.Count == 0 ? message : $"{message}\nits last output:\n  {string.Join("\n  ", lines)}";

    /// <exception cref="CliException">It failed.</exception>
    public async Task<AppChangeView> FollowAsync(CancellationToken cancel)
    {
        try
        {
            var end = await WaitAsync(cancel);
            return end.Result ?? throw new CliException(ExitCode.Failed, Failed,
                WithOutput($"version {end.Version} of {app} did not start: {end.Error}", end.Output),
                $"`quil app logs {app}` has the full output, and `quil app ps {app}` shows what still runs");
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            await CancelAsync();
            throw;
        }
    }

    string Describe(AppRolloutView progress) => progress.Step switch
    {
        "preparing" => $"unpacking version {progress.Version}",
        "stopping" when IsStack => "stopping what has changed",
        "stopping" => "stopping the old instances; requests wait meanwhile",
        "releasing" => "running the release command",
        _ => $"{progress.Step} version {progress.Version}",
    };

    AdminRoute<AppRolloutView> Bind(AdminRoute<AppRolloutView> route)
        => route.With(AppRoutes.App, app).With(AppProcessRoutes.Rollout, $"{rollout}");

    async Task<AppRolloutView> WaitAsync(CancellationToken cancel)
    {
        for (string? step = null; ;)
        {
            var progress = await PollAsync(step, cancel);
            // A quick release command can end between two polls, and its member can be slow to report the lines.
            if (IsDeploy && progress.Error is null && (step == "releasing" || progress.Step is "starting" or null))
                await PrintReleaseAsync(progress.Version, cancel);
            if (progress.Step is null)
                return progress;
            if (progress.Step != step)
                context.Say(parsed, Describe(progress));
            step = progress.Step;
        }
    }

    async Task<AppRolloutView> PollAsync(string? step, CancellationToken cancel)
    {
        for (var outage = Stopwatch.StartNew(); ; await Task.Delay(RetryAfter, cancel))
        {
            try
            {
                var route = Bind(AppProcessRoutes.GetRollout).With(AppProcessRoutes.Step, step);
                return await admin.CallAsync(route, cancel);
            }
            catch (CliException e) when (e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout)
            {
                if (outage.Elapsed > OutageMax)
                    throw new CliException(e.ExitCode, e.Code, e.Message,
                        $"the other nodes continue the rollout; ask one with `quil app ps {app} --node NAME`");
            }
        }
    }

    async Task PrintReleaseAsync(int version, CancellationToken cancel)
    {
        try
        {
            var page = await admin.CallAsync(AppCallRoutes.ReadLog.With(AppRoutes.App, app)
                .With(AppCallRoutes.Cursor, _logCursor).With(AppCallRoutes.Limit, AppCallRoutes.Limit.Max), cancel);
            _logCursor = page.Cursor;
            foreach (var line in page.Items.Where(
                line => line.Version == version && line.Text.StartsWith($"[{Shown}]", StringComparison.Ordinal)))
                context.Say(parsed, line.Text);
        }
        catch (CliException)
        {
            // The lines stay in the log, and a failed rollout brings its own.
        }
    }

    async Task CancelAsync()
    {
        using var limit = new CancellationTokenSource(CancelTimeout);
        try
        {
            var end = await admin.CallAsync(Bind(AppProcessRoutes.CancelRollout), limit.Token);
            context.Complain(end.Result is null ? "the rollout is cancelled" : "the rollout had succeeded already");
        }
        catch (Exception e) when (e is CliException or OperationCanceledException)
        {
            context.Complain($"the rollout may continue; see `quil app ps {app}`");
        }
    }
}
