using QuilActors.Crypto.Memory;

namespace QuilActors.Sandbox;

/// <summary>Owns a runner's engines, programs and idle instances. Thread-safe.</summary>
sealed class ProgramHost(CodeCache cache) : IDisposable
{
    readonly WasmEngine _deterministic = new(EngineOptions.Deterministic);
    readonly Lazy<WasmEngine> _fast = new(() => new(EngineOptions.Metering));
    readonly ProgramCache _programs = new(TimeProvider.System);
    readonly InstancePool _instances = new(TimeProvider.System);
    readonly Lock _scriptEngineGate = new();
    ScriptEngine? _firstRuntime, _latestRuntime;
    bool _hasGarbage;

    public IGuestProgram? Find(Bytes32 id) => _programs.Find(id);

    /// <exception cref="Refusal">The program cannot be loaded.</exception>
    public IGuestProgram Load(ProgramSource source)
    {
        if (Find(source.Id) is { } loaded)
            return loaded;
        try
        {
            IGuestProgram program = source.IsCommand ? new CommandProgram(_deterministic, cache, source)
                : source.IsJavaScript ? new ScriptProgram(ScriptEngineOf(source), _instances, source)
                : new WasiProgram(source.HasReceipts ? _deterministic : _fast.Value, cache, source);
            _programs.Add(source.Id, program);
            _programs.Trim();
            return program;
        }
        finally
        {
            NoteGarbage();
        }
    }

    /// <summary>Makes the next <see cref="Trim"/> collect garbage.</summary>
    public void NoteGarbage() => Volatile.Write(ref _hasGarbage, true);

    /// <inheritdoc cref="WasmEngine.Interrupt"/>
    public void Interrupt()
    {
        _deterministic.Interrupt();
        if (_fast.IsValueCreated)
            _fast.Value.Interrupt();
    }

    /// <summary>Returns unused memory to the operating system. An idle process would never collect it.</summary>
    public void Trim()
    {
        if (!(_instances.Trim() | _programs.Trim() | Interlocked.Exchange(ref _hasGarbage, false)))
            return;
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        GC.WaitForPendingFinalizers();
        NativeHeap.Trim();
    }

    public void Dispose()
    {
        _deterministic.Dispose();
        if (_fast.IsValueCreated)
            _fast.Value.Dispose();
    }

    ScriptEngine ScriptEngineOf(ProgramSource source)
    {
        lock (_scriptEngineGate)
        {
            ref var engine = ref source.HasFirstRuntime ? ref _firstRuntime : ref _latestRuntime;
            return engine ??= new(_deterministic, cache, source.HasFirstRuntime);
        }
    }
}
