using System.Security.Cryptography;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>A WASI command, which gets a new instance for each call. Finalizers free its native code, because calls may
/// still be running when it is evicted.</summary>
sealed class WasiProgram : IGuestProgram
{
    public const int NativeBytesPerModuleByte = 5;

    const string Remedy = "build a program with a main function for WASI preview 1 (wasm32-wasip1)";

    readonly WasmEngine _engine;
    readonly Module _module;
    readonly Linker _linker;

    /// <exception cref="Refusal">The module cannot run.</exception>
    public WasiProgram(WasmEngine engine, CodeCache cache, ProgramSource source)
    {
        var bytes = source.Files[source.Main];
        RefuseIf(FormatProblem(bytes), source);
        _engine = engine;
        _module = cache.Load(engine, source.Main, bytes, isUserCode: true);
        RefuseIf(InterfaceProblem(_module, source.MemoryBytes), source);
        _linker = WasiImports.NewLinker(engine, _module, [source.Main], source.Environment);
        CheckInstantiation(source);
        Description = new(engine.Id, new(SHA256.HashData(bytes)), Exports: null);
        Bytes = NativeBytesPerModuleByte * bytes.LongLength;
    }

    public LoadedProgram Description { get; }

    public long Bytes { get; }

    public GuestResult Run(CallRequest request, INodeChannel? node)
    {
        using var store = _engine.NewStore(request.Limits.MemoryBytes);
        var call = new CallContext(_engine, store, request, node);
        var failure = call.Run(() =>
        {
            var instance = _linker.Instantiate(store, _module);
            call.Memory = instance.GetMemory("memory");
            // Initial data is mapped on some systems and copied on others, which must not affect the fuel used.
            call.Refuel();
            instance.GetAction("_start")!();
        });
        var result = call.WithUsage(failure ?? ResultAtExit(call));
        return result.UnlessOutOfMemory(IsMemoryFull(result, request.Limits.MemoryBytes));
    }

    static GuestResult ResultAtExit(CallContext call)
    {
        var result = call.ReadOutput();
        return call.ExitCode == 0 || result.Outcome == CallOutcome.Exception
            ? result
            : CallResults.OfException("ExitError", $"the program exited with status {call.ExitCode}");
    }

    /// <summary>One large allocation can fail far below the limit. Go and Rust report that in the log.</summary>
    static bool IsMemoryFull(GuestResult result, long limit) => result.MemoryBytes >= limit - limit / 16
        || result.Log.Contains("fatal error: out of memory", StringComparison.Ordinal)
        || result.Log.Contains("memory allocation of ", StringComparison.Ordinal);

    static void RefuseIf(string? problem, ProgramSource source)
    {
        if (problem is not null)
            throw new Refusal(IGuestRunner.InvalidCode, $"{source.Main}: {problem}");
    }

    static string? FormatProblem(ReadOnlySpan<byte> bytes)
        => !bytes.StartsWith("\0asm"u8) ? $"this is not a WebAssembly module; {Remedy}"
            : bytes[4..] is [_, _, 1, 0, ..] ? $"WebAssembly components are not supported; {Remedy}"
            : null;

    static string? InterfaceProblem(Module module, long memoryBytes)
    {
        if (module.Imports.FirstOrDefault(import => !WasiImports.Provides(import)) is { } unknown)
            return $"it imports {unknown.ModuleName}.{unknown.Name}; only WASI preview 1, quil.ask and quil.take exist";
        if (!module.Exports.Any(export => export is FunctionExport { Name: "_start", Parameters: [], Results: [] }))
            return $"it does not export _start; {Remedy}";
        if (module.Exports.FirstOrDefault(export => export.Name == "memory") is not MemoryExport memory)
            return $"it does not export its memory; {Remedy}";
        return memory.Minimum * Memory.PageSize > memoryBytes
            ? $"OutOfMemory: it needs more than {memoryBytes >> 20} MiB to start; raise limits.memory in app.conf"
            : null;
    }

    void CheckInstantiation(ProgramSource source)
    {
        using var store = _engine.NewStore(source.MemoryBytes);
        var call = new CallContext(_engine, store, source.StartupCall(), node: null);
        if (call.Run(() => _linker.Instantiate(store, _module)) is { } failure)
            throw failure.ToRefusal(source.Main, call.Request.Limits);
    }
}
