using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Keeps the lease of a claimed part while it runs, and reports its end.</summary>
sealed class HeldPart(AppScope scope, JobPart part)
{
    const string NoRoom = "a member's disk is full, so this waits for another member or for space; see `quil fs df`";

    static readonly TimeSpan RenewInterval = TimeSpan.FromMilliseconds(JobScheduler.LeaseMs / 3);

    /// <param name="run">Its token is cancelled when the job no longer needs the part.</param>
    public async Task<WorkOutcome> RunAsync(Func<CancellationToken, Task<PartReport>> run)
    {
        var report = await scope.Claims.HoldAsync(RunRenewingAsync(run),
            release: () => scope.AskTableAsync(JobCalls.Report(part, PartStatus.Postponed, "its node was stopped")));
        (await scope.AskTableAsync(JobCalls.Report(report))).Open();
        return report.Status == PartStatus.Postponed ? WorkOutcome.Postponed : WorkOutcome.Performed;
    }

    /// <returns>Whether the job still needs the part; null if the table did not respond.</returns>
    public async Task<bool?> RenewAsync()
        => await scope.AskTableAsync(JobCalls.Report(part, PartStatus.Running)) is { IsRefusal: false } answer
            ? !JobJson.Default.Decode<ReportResponse>(answer).IsObsolete
            : null;

    async Task<PartReport> RunRenewingAsync(Func<CancellationToken, Task<PartReport>> run)
    {
        // Its result could not be stored, and repeated failures would end a job that other members can finish.
        if (scope.Room.IsFull)
            return part.ReportOf(PartStatus.Postponed, NoRoom);
        using var obsolete = new CancellationTokenSource();
        var running = run(obsolete.Token);
        while (await Task.WhenAny(running, scope.System.Delay(RenewInterval)) != running)
        {
            Background.Stopping.ThrowIfCancellationRequested();
            if (await RenewAsync() == false)
                Stop();
        }
        return await running;

        void Stop() => obsolete.Cancel();
    }
}
