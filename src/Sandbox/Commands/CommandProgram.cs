using System.Security.Cryptography;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>A WASI command with files. The event of each call is a <see cref="WasiTask"/>, and its output a
/// <see cref="WasiResult"/>.</summary>
sealed class CommandProgram : IGuestProgram
{
    /// <summary>What standard libraries print when an allocation fails, which can happen far below the limit.</summary>
    static readonly string[] AllocationErrors = ["out of memory", "memory allocation of ", "bad_alloc", "MemoryError"];

    readonly WasmEngine _engine;
    readonly Module _module;

    /// <exception cref="Refusal">The module cannot run.</exception>
    public CommandProgram(WasmEngine engine, CodeCache cache, ProgramSource source)
    {
        var bytes = source.Files[source.Main];
        CommandModule.Check(source.Main, bytes);
        (_engine, _module) = (engine, cache.Load(engine, source.Main, bytes, isUserCode: true));
        Description = new(engine.Id, new(SHA256.HashData(bytes)), Exports: null);
        Bytes = WasiProgram.NativeBytesPerModuleByte * bytes.LongLength;
    }

    /// <summary>Increase the number after any change in this folder that a command can observe, such as a fuel charge.
    /// </summary>
    public static Bytes32 EngineId
        => JoinedHash.Of("commands 1"u8, WasmEngine.IdOf(EngineOptions.Deterministic).ToArray());

    public LoadedProgram Description { get; }

    public long Bytes { get; }

    public GuestResult Run(CallRequest request, INodeChannel? node)
    {
        var task = Fields.Split(request.Event.Bytes.Span, WasiTask.Read);
        var initialBytes = _module.Exports.OfType<MemoryExport>().First().Minimum * Memory.PageSize;
        var result = initialBytes > task.MemoryBytes ? OutOfMemory(task) : Run(task, request, node);
        return new(CallOutcome.Ok) { Output = new(result.Encode()) };
    }

    WasiResult Run(WasiTask task, CallRequest request, INodeChannel? node)
    {
        using var linker = WasiImports.NewLinker(_engine, _module, task.Arguments, environment: []);
        using var store = _engine.NewStore(task.MemoryBytes);
        var call = new CallContext(_engine, store, request, node) { SkipsSleep = true };
        var files = new TaskFiles(call);
        var failure = call.Run(() =>
        {
            files.Mount(task, linker);
            var instance = Instantiate(linker, store, call);
            call.Memory = instance.GetMemory("memory");
            var start = instance.GetAction("_start")
                ?? throw new GuestFault(CallOutcome.Trap, "_start must have no parameters and no result");
            start();
        });
        var ended = call.WithUsage(failure ?? new(CallOutcome.Ok)) with { Log = files.Log };
        var result = failure is null && call.ExitCode == 0 ? files.Collect() : FailureOf(task, ended, call.ExitCode);
        var printed = result.Outcome == WasiOutcome.Ok ? "" : files.Printed;
        return result with { ExitCode = call.ExitCode, Fuel = ended.FuelUsed, Log = ended.Log, Printed = printed };
    }

    /// <summary>Initial data is mapped on some systems and copied on others, which must not affect the result. No code
    /// of the module runs here, since it has no start function.</summary>
    Instance Instantiate(Linker linker, Store store, CallContext call)
    {
        store.Fuel = ProgramSource.StartupFuel;
        try
        {
            return linker.Instantiate(store, _module);
        }
        finally
        {
            call.Refuel();
        }
    }

    static WasiResult FailureOf(WasiTask task, GuestResult ended, int exitCode) => ended.Outcome switch
    {
        CallOutcome.OutOfFuel => WasiResult.Failure(WasiOutcome.OutOfFuel,
            $"the task used all its {task.Fuel} fuel; look for an endless loop, or raise --fuel"),
        CallOutcome.TimedOut => WasiResult.Failure(WasiOutcome.TimedOut, "the task exceeded its --time-limit"),
        CallOutcome.StackOverflow => WasiResult.Failure(WasiOutcome.StackOverflow, ended.Detail),
        CallOutcome.AnswerTooLarge => WasiResult.Failure(WasiOutcome.OutputTooLarge, ended.Detail),
        _ when IsMemoryFull(task, ended) => OutOfMemory(task),
        CallOutcome.Ok => WasiResult.Failure(WasiOutcome.ExitError, $"the program exited with status {exitCode}"),
        _ => WasiResult.Failure(WasiOutcome.Trap, ended.Detail),
    };

    /// <summary>Wasmtime does not report that memory failed to grow, and each program then fails in its own way.
    /// </summary>
    static bool IsMemoryFull(WasiTask task, GuestResult ended) => ended.MemoryBytes >= task.MemoryBytes / 4 * 3
        || AllocationErrors.Any(text => ended.Log.Contains(text, StringComparison.OrdinalIgnoreCase));

    static WasiResult OutOfMemory(WasiTask task) => WasiResult.Failure(WasiOutcome.OutOfMemory,
        $"the task needs more than its {task.MemoryBytes >> 20} MiB of memory; see --memory, or split the input");
}
