using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_tasks: claims the parts of commands' jobs while its placement has a free slot.</summary>
sealed class TaskSupervisor : SignalWorker
{
    public const string Name = "_tasks";

    readonly ITaskPlacement _placement;
    readonly CommandFiles _files;

    TaskSupervisor(AppScope scope, ITaskPlacement placement)
        : base(scope, JobCalls.SignalOf(CommandSpec.Serial, placement.Place), placement.Slots)
        => (_placement, _files) = (placement, new(scope.Ports.Objects));

    public static Props Props(AppScope scope, ITaskPlacement placement)
        => NodeProps.Of(() => new TaskSupervisor(scope, placement));

    protected override void Report(string problem) => Context.GetLogger().Warning("cannot run jobs: {0}", problem);

    protected override async Task<WorkOutcome> WorkAsync(Action<bool> claimed)
    {
        var claim = JobJson.Default.Decode<ClaimResponse>(
            await Scope.AskTableAsync(JobCalls.Claim(CommandSpec.Serial, _placement.Place)));
        claimed(claim.HasMore);
        try
        {
            return claim.Part is not { } part ? WorkOutcome.Idle
                : await new HeldPart(Scope, part).RunAsync(new TaskRun(Scope, part, _placement, _files).RunAsync);
        }
        finally
        {
            if (!claim.HasMore)
                _files.Clear();
        }
    }
}
