using System.Buffers;
using System.Diagnostics;
using QuilActors.Crypto.Sodium;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>The state of one call, and everything that its guest can observe: input, clock, randomness and host calls.
/// </summary>
sealed class CallContext(WasmEngine engine, Store store, CallRequest request, INodeChannel? node) : IInterruptible
{
    public const long NanosecondsPerMillisecond = 1_000_000;

    /// <summary>The host's work costs fuel too, or a loop over an imported function would be almost free.</summary>
    public const int ImportFuel = 2_000;

    const int HostCallFuel = 50_000, RandomByteFuel = 8;

    /// <summary>A head and a body together.</summary>
    const int MessageBytesMax = AppLimits.MessageBytesMax + (1 << 20);

    readonly ArrayBufferWriter<byte> _output = new();
    ulong _randomRequests;
    int _hostCalls;
    long _started;

    public CallRequest Request => request;

    public Memory? Memory { get; set; }

    /// <summary>The object that implements the imports that are specific to this kind of guest.</summary>
    public object? Owner { get; set; }

    /// <summary>Whether sleeping only advances the guest's clock.</summary>
    public bool SkipsSleep { get; init; }

    public GuestLog Log { get; } = new();

    public ReadOnlyMemory<byte> UnreadInput { get; set; } = request.Event.Bytes;

    /// <summary>What <c>quil.take</c> copies.</summary>
    public GuestMessage LastResponse { get; set; }

    public GuestMessage Output => new(_output.WrittenMemory);

    public int ExitCode { get; set; }

    /// <summary>Nanoseconds since 1970. It never moves backward.</summary>
    public long Now { get; set => field = Math.Max(field, value); } = request.StartedAt * NanosecondsPerMillisecond;

    static string SizeRule => $"exceeds {AppLimits.MessageBytesMax >> 20} MiB";

    /// <summary>Finds the call on entry to an imported function, and charges for that.</summary>
    public static CallContext Enter(Caller caller, int fuel = ImportFuel)
    {
        var call = (CallContext)caller.GetData()!;
        call.Memory ??= caller.GetMemory("memory");
        call.Charge(fuel);
        return call;
    }

    /// <summary>Runs guest code within the call's limits. Returns the failure that ended it, if any.</summary>
    public GuestResult? Run(Action guest)
    {
        store.SetData(this);
        Refuel();
        _started = Stopwatch.GetTimestamp();
        store.SetEpochDeadline(1);
        try
        {
            node?.AwaitTurn();
            guest();
            return null;
        }
        catch (Exception fault) when (fault is WasmtimeException or GuestFault)
        {
            return CallResults.OfFault(fault) is { Outcome: not CallOutcome.Ok } failure ? failure : null;
        }
        finally
        {
            store.SetData(null);
        }
    }

    /// <exception cref="GuestFault">The call's deadline has passed.</exception>
    public void OnInterrupt()
    {
        if (Stopwatch.GetElapsedTime(_started) >= request.Limits.Time)
            throw GuestFault.TimedOut;
        node?.AwaitTurn();
    }

    public GuestResult WithUsage(GuestResult result) => result with
    {
        Log = Log.ToString(),
        FuelUsed = engine.IsMetered ? request.Limits.Fuel - (long)store.Fuel : 0,
        MemoryBytes = Memory?.GetLength() ?? 0,
    };

    public void Refuel()
    {
        if (engine.IsMetered)
            store.Fuel = (ulong)request.Limits.Fuel;
    }

    public void Charge(long fuel)
    {
        if (!engine.IsMetered)
            return;
        var left = (long)store.Fuel - fuel;
        store.Fuel = (ulong)Math.Max(0, left);
        if (left < 0)
            throw GuestFault.OutOfFuel;
    }

    public Span<T> At<T>(int address, int count = 1) where T : unmanaged => Memory!.At<T>(address, count);

    public void FillRandom(Span<byte> bytes)
    {
        Charge((long)RandomByteFuel * bytes.Length);
        ChaCha20.Fill(request.Seed.ToArray(), _randomRequests++, bytes);
    }

    public void WriteOutput(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MessageBytesMax - _output.WrittenCount)
            throw OutputTooLarge();
        _output.Write(bytes);
    }

    public void WriteLog(ReadOnlySpan<byte> text)
    {
        Charge(text.Length);
        Log.Write(text);
    }

    /// <summary>The result that the output describes.</summary>
    public GuestResult ReadOutput()
        => Output.Body.Length > AppLimits.MessageBytesMax ? OutputTooLarge().Result : CallResults.OfOutput(Output);

    public void SendEarlyOutput()
    {
        if (ReadOutput().Outcome == CallOutcome.Ok)
            node?.SendEarlyOutput(Output);
    }

    /// <summary>Makes a host call with the concatenation of the arguments.</summary>
    public GuestMessage Ask(ReadOnlySpan<byte> start, ReadOnlySpan<byte> separator, ReadOnlySpan<byte> end)
    {
        var length = (long)start.Length + separator.Length + end.Length;
        Charge(HostCallFuel + Math.Min(length, MessageBytesMax));
        var message = length > MessageBytesMax ? default : new GuestMessage((byte[])[.. start, .. separator, .. end]);
        if (length > MessageBytesMax || message.Body.Length > AppLimits.MessageBytesMax)
            return GuestMessage.Error("TooLarge", $"a host call of {length} bytes {SizeRule}");
        if (node is null)
            return GuestMessage.Error("NotAvailable", "host calls are not available while the app is loading");
        // The node would refuse it too, but a guest that keeps trying must not cost the node any time.
        if (++_hostCalls > AppLimits.HostCallsMax)
            return CallRules.TooManyHostCalls;
        var response = node.Ask(message);
        Now = response.Time * NanosecondsPerMillisecond;
        Charge(response.Message.Bytes.Length);
        return response.Message;
    }

    public GuestMessage Ask(ReadOnlySpan<byte> message) => Ask(message, [], []);

    static GuestFault OutputTooLarge() => new(CallOutcome.AnswerTooLarge, $"the output {SizeRule}");
}
