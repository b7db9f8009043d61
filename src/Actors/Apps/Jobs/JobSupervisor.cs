using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME/app-jobs: claims parts of the app's jobs while this node has a free slot, and renews
/// their leases until they are done.</summary>
sealed class JobSupervisor : AppWorker
{
    JobSupervisor(AppScope scope, DeployedApp app)
        : base(scope, app, JobCalls.SignalOf(app.Serial), scope.Ports.JobSlots)
    {
    }

    public static Props Props(AppScope scope, DeployedApp app) => NodeProps.Of(() => new JobSupervisor(scope, app));

    protected override void Report(string problem) => Scope.Calls.Log(App, $"cannot run jobs: {problem}");

    protected override async Task<WorkOutcome> WorkAsync(Action<bool> claimed)
    {
        var app = App;
        using var slot = await Scope.Calls.ReserveAsync(app, SlotPool.Jobs);
        if (slot is null)
            return WorkOutcome.Postponed;
        var claim = JobJson.Default.Decode<ClaimResponse>(await Scope.AskTableAsync(JobCalls.Claim(app.Serial)));
        claimed(claim.HasMore);
        if (claim.Part is not { } part)
            return WorkOutcome.Idle;
        return await new HeldPart(Scope, part).RunAsync(async _ =>
        {
            var (status, error) = await RunAsync(app, part, slot);
            return part.ReportOf(status, error);
        });
    }

    async Task<(PartStatus, string?)> RunAsync(DeployedApp live, JobPart part, IDisposable slot)
    {
        try
        {
            var result = await new PartRun(Scope, part).RunAsync(await GetVersionAsync(live, part.Job.Version), slot);
            return result.Outcome switch
            {
                CallOutcome.Ok => (PartStatus.Done, null),
                CallOutcome.Unavailable or CallOutcome.TooManyRequests
                    => (PartStatus.Postponed, FailureText.Of(result)),
                _ => (PartStatus.Failed, FailureText.Of(result)),
            };
        }
        catch (Refusal refusal)
        {
            return (refusal.Code switch
            {
                Refusal.Unavailable => PartStatus.Postponed,
                PartRun.Changed => PartStatus.Fatal,
                _ => PartStatus.Failed,
            }, FailureText.Of(refusal.Message));
        }
    }
}
