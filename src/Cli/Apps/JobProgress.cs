namespace QuilActors.Cli.Apps;

/// <summary>Follows a job with a progress bar. The job does not depend on this process or on the node it asks.
/// </summary>
sealed class JobProgress(CliContext context, ParseResult parsed, AdminClient admin)
{
    /// <summary>Enough to outlast the election of a new leader.</summary>
    const int FailuresMax = 5;

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250), RetryDelay = TimeSpan.FromSeconds(1);

    readonly ProgressLine _line = new(context, parsed);

    public static string TextOf(AppJobView job)
        => $"round {job.Round} of {job.Rounds}, {job.Mapped} of {job.Objects} objects";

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
                    _line.Clear();
                    context.Say(parsed, $"delayed: {ErrorOf(job)}");
                }
                _line.Show(() => BarOf(job));
            }
            return job;
        }
        finally
        {
            _line.Clear();
            if (job.Ended is null)
                context.Complain($"the job continues; follow it with `quil app job show {job.App} {job.Id} --wait`");
        }
    }

    static string BarOf(AppJobView job)
    {
        var steps = job.Objects + 1L;
        var (done, total) = (((job.Round - 1) * steps) + job.Mapped, job.Rounds * steps);
        return $"{ProgressLine.Bar(done, total)} {100 * done / total} %, {TextOf(job)}";
    }

    async Task<AppJobView> PollAsync(AppJobView job, CancellationToken cancel)
    {
        var failures = 0;
        while (true)
        {
            await Task.Delay(failures == 0 ? PollInterval : RetryDelay, cancel);
            try
            {
                return await admin.CallAsync(
                    AppJobRoutes.Get.With(AppRoutes.App, job.App).With(AppJobRoutes.Job, job.Id), cancel);
            }
            catch (CliException fault)
                when (fault.ExitCode is ExitCode.Unavailable or ExitCode.Timeout && failures < FailuresMax)
            {
                failures++;
            }
        }
    }
}
