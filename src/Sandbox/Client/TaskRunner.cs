using System.Security.Cryptography;

namespace QuilActors.Sandbox;

/// <summary>Runs tasks in the runner process.</summary>
/// <param name="send">Loads a program there.</param>
sealed class TaskRunner(RunnerSupervisor runners, Func<ProgramSource, Task<LoadedProgram>> send) : ITaskRunner
{
    const int LoadsMax = 2;

    /// <summary>Stands for the app in the runner's scheduler.</summary>
    const string Share = "_tasks";

    const string ModuleName = "the module";

    /// <summary>Nobody waits for a task as for a request, and ending the runner would fail those of other jobs.
    /// </summary>
    static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    readonly LoadQueue _loads = new(new(2));

    public Bytes32 Engine => CommandProgram.EngineId;

    public Task CompileAsync(Bytes32 module, ReadModule read, CancellationToken cancel)
        => _loads.RunAsync($"{module}", module, async () => await send(SourceOf(module, await read())))
            .WaitAsync(cancel);

    public async Task<WasiResult> RunAsync(WasiTask task, ReadModule read, TimeSpan timeout, CancellationToken cancel)
    {
        if (task.Engine != Engine)
            throw new Refusal(Refusal.Invalid, "the task needs another version of the engine");
        var request = new CallRequest(ProgramIdOf(task.Module), new(task.Encode()),
            new(task.Fuel, task.MemoryBytes, timeout), task.ComputeId(), WasiTask.StartedAt, IsFresh: true, Share);
        for (var loads = 0; ; loads++)
        {
            if (runners.Current is { } runner
                && await runner.TryRunAsync(request, host: null, Grace, cancel) is { } result)
                return ResultOf(result);
            if (loads == LoadsMax)
                throw new Refusal(Refusal.Unavailable, "the app runner could not keep the module loaded");
            await CompileAsync(task.Module, read, cancel);
        }
    }

    static Bytes32 ProgramIdOf(Bytes32 module) => JoinedHash.Of("command"u8, module.ToArray());

    static ProgramSource SourceOf(Bytes32 module, byte[] bytes) => new Bytes32(SHA256.HashData(bytes)) == module
        ? new() { Id = ProgramIdOf(module), Main = ModuleName, IsCommand = true, Files = { [ModuleName] = bytes } }
        : throw new Refusal(Refusal.Invalid, "the module does not match its hash");

    static WasiResult ResultOf(GuestResult call) => call.Outcome switch
    {
        CallOutcome.Ok when WasiResult.Decode(call.Output.Bytes.Span) is { } result => result,
        CallOutcome.Ok => WasiResult.Failure(WasiOutcome.RunnerLost, "the app runner sent a malformed result"),
        _ => WasiResult.Failure(WasiOutcome.RunnerLost, call.Detail),
    };
}
