using Wasmtime;

namespace QuilActors.Sandbox;

[Flags]
enum EngineOptions
{
    None = 0,

    /// <summary>Fuel and deadlines. Only benchmarks omit this, to measure its cost.</summary>
    Metering = 1,

    /// <summary>Makes floating-point results identical on all processors, at up to twice the time.</summary>
    CanonicalNaNs = 2,

    Deterministic = Metering | CanonicalNaNs,
}

/// <summary>The data of a store whose guest is running.</summary>
interface IInterruptible
{
    /// <summary>Called on the guest's thread at each epoch. An exception ends the guest.</summary>
    void OnInterrupt();
}

/// <summary>A Wasmtime engine with the sandbox's settings, and the timer that interrupts its guests.</summary>
sealed class WasmEngine : IDisposable
{
    /// <summary>For threads that run guests. Recursion ends the process unless this exceeds the guest's stack.
    /// </summary>
    public const int ThreadStackBytes = 8 << 20;

    // Increase this after changing a setting, a fuel charge or anything else that a guest can observe. It invalidates
    // cached code, and makes older receipts uncheckable instead of different.
    const int HostVersion = 2;

    // Wasmtime panics above 2 MiB.
    const int GuestStackBytes = 2 << 20;

    const int TableElementsMax = 1_000_000, InstancesMax = 16;

    static readonly TimeSpan EpochLength = TimeSpan.FromMilliseconds(100);

    readonly Lock _gate = new();
    readonly Timer _timer;
    bool _isDisposed;

    public WasmEngine(EngineOptions options)
    {
        Options = options;
        Native = new(new Config()
            .WithFuelConsumption(IsMetered)
            .WithEpochInterruption(IsMetered)
            .WithCraneliftNaNCanonicalization(options.HasFlag(EngineOptions.CanonicalNaNs))
            .WithMaximumStackSize(GuestStackBytes)
            .WithSignalsBasedTraps(!OperatingSystem.IsWindows())
            .WithMacosMachPorts(false)
            .WithGc(false)
            // The C API aborts the process when it describes an import or export with such a type.
            .WithFunctionReferences(false)
            .WithExceptions(false)
            .WithWasmThreads(false)
            .WithRelaxedSIMD(false, false)
            .WithMemory64(false)
            .WithMultiMemory(false));
        _timer = new(_ => Interrupt(), null, EpochLength, EpochLength);
    }

    public Wasmtime.Engine Native { get; }

    public EngineOptions Options { get; }

    public bool IsMetered => (Options & EngineOptions.Metering) != 0;

    public Bytes32 Id => IdOf(Options);

    public static Bytes32 IdOf(EngineOptions options) => JoinedHash.Of(System.Text.Encoding.UTF8.GetBytes(
        $"wasmtime {typeof(Store).Assembly.GetName().Version}, host {HostVersion}, options {(int)options}"));

    public Store NewStore(long memoryBytes)
    {
        var store = new Store(Native);
        store.SetLimits(memoryBytes, TableElementsMax, InstancesMax, tables: 1, memories: 1);
        store.SetEpochDeadlineCallback(static interrupted =>
        {
            (interrupted.GetData() as IInterruptible)?.OnInterrupt();
            return 1;
        });
        return store;
    }

    /// <summary>Makes each guest that computes check its deadline and its turn. A guest cannot observe this.</summary>
    public void Interrupt()
    {
        lock (_gate)
        {
            if (!_isDisposed)
                Native.IncrementEpoch();
        }
    }

    public void Dispose()
    {
        lock (_gate)
            _isDisposed = true;
        _timer.Dispose();
        Native.Dispose();
    }
}
