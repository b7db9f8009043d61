using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Builds;

/// <summary>Takes builds from the service table, one at a time, and lists repositories beside that.</summary>
sealed partial class BuildWorker(AdminContext context, IBuildMachine machine, ILoggerFactory logs)
{
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500), TrimInterval = TimeSpan.FromMinutes(1);

    readonly AppPlatform _apps = context.Apps!;
    readonly ILogger _log = logs.CreateLogger<BuildWorker>();
    long? _trimmed;

    public Task RunAsync(Bytes32 member, string node, CancellationToken stop) => Task.WhenAll(
        RepeatAsync(() => BuildAsync(member, node, stop), stop),
        RepeatAsync(() => PollAsync(node, stop), stop));

    [LoggerMessage(745, LogLevel.Warning, "a build or the listing of a repository was interrupted: {Reason}")]
    static partial void Interrupted(ILogger logger, string reason);

    async Task RepeatAsync(Func<Task> step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await step();
            }
            catch (Exception fault)
            {
                stop.ThrowIfCancellationRequested();
                // The health checks report a table that does not answer.
                if (fault is not Refusal)
                    Interrupted(_log, fault.Message);
                await Task.Delay(4 * Pause, stop);
            }
        }
    }

    async Task BuildAsync(Bytes32 member, string node, CancellationToken stop)
    {
        if (_trimmed is not { } last || context.Time.GetElapsedTime(last) > TrimInterval)
        {
            _trimmed = context.Time.GetTimestamp();
            await machine.TrimCachesAsync(
                async all => (await _apps.Builds.CallAsync<CacheList>(BuildCalls.FindUnused(all), stop)).Names);
        }
        if (await _apps.Builds.CallAsync<BuildList>(BuildCalls.Watch(), stop) is not { Items: [var waiting] })
            return;
        var problem = await machine.FindProblemAsync(stop);
        // No member has a cache for a first build, so the one with the most free memory asks first.
        if (waiting.Number == 1)
            await Task.Delay(Pause / (1 + (Math.Max(0.0, machine.SpareMemory) / (1 << 30))), stop);
        var offer = await _apps.Builds.CallAsync<BuildOffer>(BuildCalls.Claim(member, node, problem), stop);
        if (offer.Job is not { } job)
        {
            await Task.Delay(problem is null ? Pause : 4 * Pause, stop);
            return;
        }
        _trimmed = null;
        await new BuildRun(context, machine, job, logs).RunAsync(stop);
    }

    async Task PollAsync(string node, CancellationToken stop)
    {
        var problem = await machine.FindProblemAsync(stop);
        if ((await _apps.Builds.CallAsync<PollOffer>(BuildCalls.ClaimPoll(problem), stop)).Job is not { } job)
            return;
        var (heads, error) = problem is null ? await ListAsync(job, stop) : (null, $"{node}: {problem.Reason}");
        await _apps.Builds.CallAsync(BuildCalls.EndPoll(job, heads, error), stop);
    }

    async Task<(Dictionary<string, string>? Heads, string? Error)> ListAsync(PollJob job, CancellationToken stop)
    {
        var git = new GitSandbox(machine, _apps.Uploads);
        try
        {
            return await git.ListAsync(job, stop) is { } all ? (all, null)
                : (await git.ListAsync(job with { ListsAll = false }, stop),
                    $"previews need at most {RepositoryPolls.BranchesMax} branches; delete some");
        }
        catch (Refusal refusal)
        {
            return (null, refusal.Message);
        }
    }
}
