namespace QuilActors.Cli.Apps;

/// <summary>Follows a job with a progress bar. The job does not depend on this process or on the node it asks.
/// </summary>
sealed class JobProgress(CliContext context, ParseResult parsed, AdminClient admin)
{
    /// <summary>Enough to outlast the election of a new leader.</summary>
    const int FailuresMax = 5;

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250), RetryDelay = TimeSpan.FromSeconds(1);

    readonly ProgressLine _line = new(context, parsed);
    readonly HashSet<string> _failedKeys = [];

    public static string TextOf(AppJobView job) => job.Command is { } command
        ? $"{job.Mapped} of {TotalOf(job)} objects, {command.Reused} reused, {command.Failed} failed"
        : $"round {job.Round} of {job.Rounds}, {job.Mapped} of {job.Objects} objects";

    public static string TotalOf(AppJobView job)
        => job.Command is { IsListed: false } ? $"{job.Objects}+" : $"{job.Objects}";

    public static string? ErrorOf(AppJobView job) => job.ErrorKey is { } key ? $"{key}: {job.Error}" : job.Error;

    /// <returns>The job once it has ended.</returns>
    public async Task<AppJobView> FollowAsync(AppJobView job, CancellationToken cancel)
    {
        try
        {
            for (string? said = null; job.Ended is null; job = await PollAsync(job, cancel))
            {
                if (job.Error is not null && job.Error != said)
                {
                    said = job.Error;
                    Say($"delayed: {ErrorOf(job)}");
                }
                foreach (var failure in job.Command?.Failures ?? [])
                {
                    if (_failedKeys.Add(failure.Key))
                        Say($"failed: {failure.Key}: {failure.Error}");
                }
                _line.Show(() => BarOf(job));
            }
            return job;
        }
        finally
        {
            _line.Clear();
            var name = job.Command is null ? $"{job.App} {job.Id}" : job.Id;
            if (job.Ended is null)
                context.Complain($"the job continues; follow it with `quil app job show {name} --wait`");
        }
    }

    static string BarOf(AppJobView job)
    {
        if (job.Command is { IsListed: false })
            return TextOf(job);
        var steps = job.Objects + 1L;
        var (done, total) = job.Command is { } command ? (job.Mapped + command.Failed, job.Objects)
            : (((job.Round - 1) * steps) + job.Mapped, job.Rounds * steps);
        return $"{ProgressLine.Bar(done, total)} {100 * done / total} %, {TextOf(job)}";
    }

    void Say(string text)
    {
        _line.Clear();
        context.Say(parsed, Plain.Line(text));
    }

    async Task<AppJobView> PollAsync(AppJobView job, CancellationToken cancel)
    {
        var route = job.Command is null ? AppJobRoutes.Get.With(AppRoutes.App, job.App) : CommandJobRoutes.Get;
        var failures = 0;
        while (true)
        {
            await Task.Delay(failures == 0 ? PollInterval : RetryDelay, cancel);
            try
            {
                return await admin.CallAsync(route.With(AppJobRoutes.Job, job.Id), cancel);
            }
            catch (CliException fault)
                when (fault.ExitCode is ExitCode.Unavailable or ExitCode.Timeout && failures < FailuresMax)
            {
                failures++;
            }
        }
    }
}
