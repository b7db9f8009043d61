using System.Runtime.InteropServices;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>The guest's clock. It advances only when it is read and when the node responds.</summary>
static class WasiClock
{
    const long NanosecondsPerReading = 1_000, DelayNanosecondsMax = 86_400_000_000_000;
    const int SubscriptionsMax = 1_024, SubscriptionFuel = 200, ClockEvent = 0, AbsoluteTimeFlag = 1;

    public static void Define(Linker linker, string module)
    {
        linker.DefineFunction(module, "clock_res_get", (Caller caller, int _, int address) =>
        {
            CallContext.Enter(caller).At<long>(address)[0] = NanosecondsPerReading;
            return Errno.Success;
        });
        linker.DefineFunction(module, "clock_time_get", (Caller caller, int _, long _, int address) =>
        {
            var call = CallContext.Enter(caller);
            call.At<long>(address)[0] = call.Now += NanosecondsPerReading;
            return Errno.Success;
        });
        linker.DefineFunction<int, int, int, int, int>(module, "poll_oneoff", Poll);
    }

    /// <summary>Waits for the earliest subscription. Streams are always ready.</summary>
    static int Poll(Caller caller, int subscriptionsAddress, int eventsAddress, int count, int resultAddress)
    {
        var call = CallContext.Enter(caller);
        if (count is < 1 or > SubscriptionsMax)
            return Errno.Invalid;
        call.Charge(SubscriptionFuel * count);
        var subscriptions = call.At<Subscription>(subscriptionsAddress, count).ToArray();
        var delay = subscriptions.Min(subscription => subscription.DelayFrom(call.Now));
        var due = Array.FindAll(subscriptions, subscription => subscription.DelayFrom(call.Now) == delay);
        Sleep(call, delay);
        var events = call.At<PollEvent>(eventsAddress, due.Length);
        // Field by field, so that padding never carries the host's memory to the guest.
        events.Clear();
        for (var index = 0; index < due.Length; index++)
            (events[index].UserData, events[index].Type) = (due[index].UserData, due[index].Type);
        call.At<int>(resultAddress)[0] = due.Length;
        return Errno.Success;
    }

    static void Sleep(CallContext call, long nanoseconds)
    {
        call.Now += nanoseconds;
        var milliseconds = nanoseconds / CallContext.NanosecondsPerMillisecond;
        if (milliseconds == 0 || call.SkipsSleep)
            return;
        var response = call.Ask(GuestMessage.Of(new() { ["op"] = "sleep", ["ms"] = milliseconds }).Bytes.Span);
        if (response.ParseHead().Object("error").Text("message") is { } reason)
            throw new GuestFault(CallOutcome.Trap, $"the program could not sleep: {reason}");
    }

    [StructLayout(LayoutKind.Explicit, Size = 48)]
    struct Subscription
    {
        [FieldOffset(0)] public long UserData;
        [FieldOffset(8)] public byte Type;
        [FieldOffset(24)] public ulong Timeout;
        [FieldOffset(40)] public ushort Flags;

        public readonly long DelayFrom(long now) => Type != ClockEvent ? 0 : Math.Clamp(
            long.CreateSaturating(Timeout) - ((Flags & AbsoluteTimeFlag) == 0 ? 0 : now), 0, DelayNanosecondsMax);
    }

    [StructLayout(LayoutKind.Explicit, Size = 32)]
    struct PollEvent
    {
        [FieldOffset(0)] public long UserData;
        [FieldOffset(10)] public byte Type;
    }
}
