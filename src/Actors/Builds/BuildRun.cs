using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Builds;

/// <summary>How an attempt at a build has ended.</summary>
/// <param name="Error">Null unless something went wrong.</param>
sealed record BuildEnd(string Outcome, string? Error);

/// <summary>One attempt at a build. While the runner works, it reports the log, which renews its lease. It cancels the
/// work when the time is up, or the lease is lost.</summary>
sealed class BuildRun(ActorSystem system, BuildPorts ports, BuildJob job)
{
    static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);
    static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(BuildLeases.LeaseMs);

    readonly BuildOutput _output = new();
    readonly TimeSpan _deadline = system.Scheduler.MonotonicClock + ports.Runner.TimeMax;
    TimeSpan _renewed = system.Scheduler.MonotonicClock;
    int _reported;
    bool _isPostponed;

    TimeSpan Now => system.Scheduler.MonotonicClock;

    /// <summary>If it throws, the lease expires, and the build is repeated.</summary>
    public async Task<BuildEnd> RunAsync()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Background.Stopping);
        _output.Log.Add($"build {job.Build.Number} of {job.Build.App} runs on {job.Build.Attempt!.Node}");
        if (BuildFlags.Of(job.Source, job.Build) is [_, ..] flags)
            _output.Log.Add($"flags: {string.Join(' ', flags)}");
        var attempt = AttemptAsync(limit.Token);
        try
        {
            while (await Task.WhenAny(attempt, system.Delay(ReportInterval)) != attempt)
            {
                if (Now >= _deadline)
                    Abort(limit);
                await ReportAsync();
            }
        }
        finally
        {
            Abort(limit);
            await Task.WhenAny(attempt);
        }
        var (error, log) = (await attempt, _output.Log.End());
        while (_reported < log.Length)
            await ReportAsync();
        await (_isPostponed ? ports.CallAsync(BuildCalls.Postpone(job.Claim, error!))
            : _output.IsSkipped ? ports.CallAsync(BuildCalls.Skip(job.Claim)) : FinishAsync(error, log));
        return _isPostponed ? new("was postponed", error) : _output.IsSkipped ? new("was skipped", null)
            : new(error is null ? "succeeded" : "failed", error);
    }

    /// <summary>The asynchronous form would continue on the thread pool, outside a simulation.</summary>
    static void Abort(CancellationTokenSource attempt) => attempt.Cancel();

    async Task ReportAsync()
    {
        Background.Stopping.ThrowIfCancellationRequested();
        var text = _output.Log.PartAt(_reported);
        if (text == "" && Now - _renewed < Lease / 10)
            return;
        try
        {
            await ports.CallAsync(BuildCalls.Report(job.Claim, _reported, text, _output.Header, _output.Inputs));
            (_reported, _renewed) = (_reported + text.Length, Now);
        }
        catch (Refusal away) when (away.Code == Refusal.Unavailable && Now - _renewed < Lease)
        {
            await system.Delay(ReportInterval);
        }
    }

    /// <returns>The cause of its failure; null after a success.</returns>
    async Task<string?> AttemptAsync(CancellationToken cancel)
    {
        try
        {
            return await ports.Runner.RunAsync(job, _output, cancel);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return $"it took more than {ports.Runner.TimeMax.TotalMinutes:0.#} minutes; raise quil.builds.time";
        }
        catch (Refusal refusal)
        {
            _isPostponed = job.Build.IsFetched && refusal.Code == Refusal.Unavailable;
            return refusal.Message;
        }
    }

    /// <summary>A long log moves from the table to the object store. If that fails, its end remains.</summary>
    async Task FinishAsync(string? error, string log)
    {
        if (log.Length <= BuildRows.InlineLogChars
            || !await ports.Runner.TryFinishWithLogAsync(job.Claim, error, log, Background.Stopping))
            await ports.CallAsync(BuildCalls.Finish(job.Claim, error));
    }
}
