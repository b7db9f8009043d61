using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Runs tasks on this member. One that is too slow to compile a module leaves its tasks to the others.
/// </summary>
sealed class LocalPlacement(ActorSystem system, Lazy<ITaskRunner> runner, int slots) : ITaskPlacement
{
    static readonly TimeSpan CompilePause = TimeSpan.FromHours(1);

    readonly ConcurrentDictionary<Bytes32, (Instant Until, string Reason)> _uncompiled = [];

    public JobPlace Place => JobPlace.Members;

    public int Slots => slots;

    public bool Trusts(JobRow job, string worker) => false;

    public async Task<PlacedResult> RunAsync(JobPart part, WasiTask task, ReadModule read, CancellationToken cancel)
    {
        RequireCompilable(task);
        try
        {
            return new(await runner.Value.RunAsync(task, read, part.Job.Spec.Command!.Limits.Time, cancel));
        }
        catch (Refusal refusal) when (refusal.Reason == IGuestRunner.FaultOfNode)
        {
            throw Pause(task, refusal);
        }
    }

    /// <exception cref="Refusal">As for a task.</exception>
    public async Task CompileAsync(WasiTask task, ReadModule read, CancellationToken cancel)
    {
        RequireCompilable(task);
        try
        {
            await runner.Value.CompileAsync(task.Module, read, cancel);
        }
        catch (Refusal refusal) when (refusal.Reason == IGuestRunner.FaultOfNode)
        {
            throw Pause(task, refusal);
        }
    }

    void RequireCompilable(WasiTask task)
    {
        foreach (var ended in _uncompiled.Where(one => one.Value.Until <= Clock.Steady(system)))
            _uncompiled.TryRemove(ended);
        if (_uncompiled.TryGetValue(task.Module, out var pause))
            throw new Refusal(Refusal.Unavailable, pause.Reason);
    }

    Refusal Pause(WasiTask task, Refusal cause)
    {
        var reason = $"this waits for a faster member: {cause.Message}";
        _uncompiled[task.Module] = (Clock.Steady(system) + CompilePause, reason);
        return new(Refusal.Unavailable, reason);
    }
}
