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
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500), TrimInterval = TimeSpan.FromHours(6);

    readonly AppPlatform _apps = context.Apps!;
    readonly ILogger _log = logs.CreateLogger<BuildWorker>();
    long? _trimmed;

    public Task RunAsync(Bytes32 member, string node, CancellationToken stop) => Task.WhenAll(
        RepeatAsync(() => BuildAsync(member, node, stop), stop),
        machine.IsEnabled ? RepeatAsync(() => PollAsync(stop), stop) : Task.CompletedTask);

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
            await machine.TrimCachesAsync();
        }
        if (await _apps.Builds.CallAsync<BuildList>(BuildCalls.Watch(), stop) is not { Items: [var waiting] })
            return;
        var problem = await machine.FindProblemAsync(stop);
        // No member has a cache for a first build, so the one with the most free memory asks first.
        if (waiting.Number == 1)
            await Task.Delay(Pause / (1 + ((double)machine.FreeMemory / (1 << 30))), stop);
        var offer = await _apps.Builds.CallAsync<BuildOffer>(BuildCalls.Claim(member, node, problem), stop);
        if (offer.Job is not { } job)
        {
            await Task.Delay(Pause, stop);
            return;
        }
        _trimmed = null;
        await new BuildRun(context, machine, job, logs).RunAsync(stop);
    }

    async Task PollAsync(CancellationToken stop)
    {
        if ((await _apps.Builds.CallAsync<PollOffer>(BuildCalls.ClaimPoll(), stop)).Job is not { } job)
            return;
        Call result;
        try
        {
            result = BuildCalls.EndPoll(job, await new GitSandbox(_apps).ListAsync(job, stop), null);
        }
        catch (Refusal refusal)
        {
            result = BuildCalls.EndPoll(job, null, refusal.Message);
        }
        await _apps.Builds.CallAsync(result, stop);
    }
}
