using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for a WASI command. It is called when the task starts.</summary>
delegate WasiResult SimCommand(SimNode node, WasiTask task);

/// <summary>Runs <see cref="SimApps.Command"/> for every module, in virtual time.</summary>
sealed class SimTaskRunner(SimApps apps, SimNode node, ActorSystem system) : ITaskRunner
{
    readonly HashSet<Bytes32> _compiled = [];

    public Bytes32 Engine => JoinedHash.Of("simulated engine"u8);

    /// <summary>Copies the input to standard output.</summary>
    public static WasiResult Echo(WasiTask task)
        => new(WasiOutcome.Ok, 0, 1_000, [new(WasiResult.StandardOutput, task.Input)]);

    public async Task CompileAsync(Bytes32 module, ReadModule read, CancellationToken cancel)
    {
        if (!_compiled.Contains(module))
            await read();
        _compiled.Add(module);
    }

    public async Task<WasiResult> RunAsync(WasiTask task, ReadModule read, TimeSpan timeout, CancellationToken cancel)
    {
        await CompileAsync(task.Module, read, cancel);
        var (result, isLate) = (apps.Command(node, task), apps.TaskTime > timeout);
        await system.Delay(isLate ? timeout : apps.TaskTime).WaitAsync(cancel);
        return isLate ? WasiResult.Failure(WasiOutcome.TimedOut, "the task took too long") : result;
    }
}
