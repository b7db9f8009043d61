using Wasmtime;

namespace QuilActors.Sandbox;

static class GuestMemory
{
    /// <summary>A checked view of a guest's memory, valid until guest code runs again.</summary>
    public static Span<T> At<T>(this Memory memory, int address, int count = 1) where T : unmanaged
    {
        try
        {
            return memory.GetSpan<T>((uint)address, count);
        }
        catch (Exception fault) when (fault is ArgumentException or OverflowException)
        {
            throw new GuestFault(CallOutcome.Trap,
                $"out of bounds memory access: the host was given address {(uint)address}, length {(uint)count}");
        }
    }
}
