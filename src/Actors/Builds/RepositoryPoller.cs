using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Builds;

/// <summary>/user/repository-poller: lists the branches of the repositories that are due. The service table turns a
/// listing into builds.</summary>
sealed class RepositoryPoller : SourceWorker
{
    public const string Name = "repository-poller";

    RepositoryPoller(BuildPorts ports)
        : base(ports, "the listing of a repository")
    {
    }

    public static Props Props(BuildPorts ports) => NodeProps.Of(() => new RepositoryPoller(ports));

    protected override async Task<StepOutcome> StepAsync()
    {
        var problem = await Ports.Runner.FindProblemAsync(Background.Stopping);
        if ((await Ports.CallAsync<PollOffer>(BuildCalls.ClaimPoll(problem))).Job is not { } job)
            return new(TimeSpan.Zero);
        var (heads, error) = problem is null ? await ListAsync(job) : (null, $"{Ports.Member.Name}: {problem.Reason}");
        await Ports.CallAsync(BuildCalls.EndPoll(job, heads, error));
        return new(TimeSpan.Zero, error is null ? null : $"{job.App}: {error}");
    }

    async Task<(Dictionary<string, string>? Heads, string? Error)> ListAsync(PollJob job)
    {
        try
        {
            return await Ports.Runner.ListAsync(job, Background.Stopping) is { } all ? (all, null)
                : (await Ports.Runner.ListAsync(job with { ListsAll = false }, Background.Stopping),
                    $"previews need at most {RepositoryPolls.BranchesMax} branches; delete some");
        }
        catch (Refusal refusal)
        {
            return (null, refusal.Message);
        }
    }
}
