namespace QuilActors.Cli.Stripes;

/// <summary>Waits for the steward's background work and shows a progress bar. The work continues if the command exits.
/// </summary>
sealed class StorageProgress(CliContext context, ParseResult parsed, StorageClient client)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <param name="isShown">Selects the work that the bar shows.</param>
    /// <param name="isDone">Is asked only about a status that a steward reported.</param>
    public async Task<StorageStatusView> FollowAsync(
        StorageStatusView status, Func<StorageWorkView, bool> isShown, Func<StorageStatusView, bool> isDone,
        CancellationToken cancel)
    {
        var line = new ProgressLine(context, parsed);
        string? reported = null;
        try
        {
            while (status.Steward is null || !isDone(status))
            {
                var work = status.Work.FirstOrDefault(isShown);
                // A reason is too long for the line of the bar.
                if (work?.WaitsFor is { } reason && reason != reported)
                {
                    line.Clear();
                    context.Say(parsed, $"waiting: {reported = reason}");
                }
                line.Show(() => work is null
                    ? "waiting for the steward"
                    : StorageReport.Progress(work with { WaitsFor = null }));
                await Task.Delay(PollInterval, cancel);
                status = await client.StatusAsync();
            }
            return status;
        }
        finally
        {
            line.Clear();
        }
    }
}
