using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>One instance of QuickJS. It is first either booted or restored, and then serves one call at a time.
/// </summary>
sealed class ScriptInstance(ScriptEngine engine, ProgramSource source, long memoryLimit) : IDisposable
{
    const int StackBytes = 512 << 10, FreeHeapBytes = 256 << 10, BytesUntilCollection = 1 << 20;

    // Within this distance of the limit, QuickJS may be unable to allocate even its out-of-memory error.
    const int FullMarginBytes = 256 << 10;

    const int MemoryBytesMin = 2 << 20;

    readonly Store _store = engine.Wasm.NewStore(memoryLimit);
    QuickJs _js = null!;
    PreludeHandles? _prelude;
    int[] _sideModuleAddresses = [];

    /// <summary>False after a trap, which may have interrupted the engine anywhere.</summary>
    public bool IsReusable { get; private set; }

    /// <summary>Initializes the engine and the prelude.</summary>
    /// <exception cref="Refusal">The memory limit is too low.</exception>
    public void Boot() => SetUp(call =>
    {
        Instantiate(call, MemoryBytesMin);
        var host = new PreludeHost(_js, engine, source, prelude: null);
        call.Owner = host;
        _js.Invoke("_initialize");
        _js.Invoke("qjs_init");
        _js.Invoke("qjs_set_max_stack_size", StackBytes);
        _sideModuleAddresses = [.. engine.SideModules.Select(module => module.Install(_store, _js))];
        _prelude = host.Install();
    });

    /// <exception cref="Refusal">The instance could not be created.</exception>
    public void Restore(MemoryImage image) => SetUp(call =>
    {
        Instantiate(call, image.End);
        _js.Memory.Grow((image.End - _js.Memory.GetLength()) / Memory.PageSize);
        foreach (var (index, module) in engine.SideModules.Index())
            module.Link(_store, _js, image.SideModuleAddresses[index]);
        _prelude = image.Prelude;
        Reset(image);
    });

    public void Reset(MemoryImage image) => image.Restore(_js);

    public GuestResult Run(CallRequest request, INodeChannel? node)
    {
        var host = new PreludeHost(_js, engine, source, _prelude);
        var call = new CallContext(engine.Wasm, _store, request, node) { Memory = _js.Memory, Owner = host };
        var failure = call.Run(host.Dispatch);
        // Side modules do not check the C stack, which then runs past address zero.
        if (failure is { Outcome: CallOutcome.Trap } && (int)_js.StackPointer.GetValue()! < StackBytes / 2)
            failure = GuestFault.StackOverflow.Result;
        var result = call.WithUsage(failure ?? call.ReadOutput());
        IsReusable = failure is null && !IsFull(result) && result.Outcome != CallOutcome.OutOfMemory;
        return result.UnlessOutOfMemory(IsFull(result));
    }

    public MemoryImage TakeImage()
    {
        // A typical call should neither collect garbage nor grow the memory, since every fresh call would repeat that.
        SetUp(_ =>
        {
            _js.Invoke("qjs_run_gc");
            _js.Invoke("qjs_set_gc_threshold", _js.Invoke("qjs_get_allocated_size") + BytesUntilCollection);
            _js.Free(_js.Allocate(FreeHeapBytes));
        });
        var start = (int)_js.StackPointer.GetValue()!;
        var bytes = _js.Memory.GetSpan(start, (int)_js.Memory.GetLength() - start).ToArray();
        return new(start, bytes, _sideModuleAddresses, _prelude!);
    }

    public void Dispose() => _store.Dispose();

    bool IsFull(GuestResult result) => result.MemoryBytes > memoryLimit - FullMarginBytes;

    void Instantiate(CallContext call, int bytesNeeded)
    {
        _js = bytesNeeded <= memoryLimit ? engine.Instantiate(_store) : throw GuestFault.OutOfMemory;
        call.Memory = _js.Memory;
    }

    /// <summary>Has a budget of its own, so that a call's fuel does not depend on whether its instance is new.
    /// </summary>
    void SetUp(Action<CallContext> step)
    {
        var call = new CallContext(engine.Wasm, _store, source.StartupCall(), node: null);
        if (call.Run(() => step(call)) is not { } failure)
            return;
        throw failure.UnlessOutOfMemory(IsFull(call.WithUsage(failure))).ToRefusal(source.Main, call.Request.Limits);
    }
}
