namespace QuilActors.Protocols.Services.Apps;

/// <summary>Pools do not share slots, so handlers that wait for actors cannot keep those actors from running.</summary>
enum SlotPool
{
    /// <summary>HTTP requests, direct invocations and triggers.</summary>
    Handlers,
    Actors,
    Jobs,
}

/// <summary>The size of one <see cref="SlotPool"/> on a node.</summary>
/// <param name="Calls">The most calls that run at once.</param>
/// <param name="MemoryBytes">The most that their memory limits add up to.</param>
sealed record SlotLimits(int Calls = 64, int CallsPerApp = 16, long MemoryBytes = 4L << 30)
{
    /// <summary>Half of the memory, or the app's share of the calls if that is more. One call may exceed it.</summary>
    public long MemoryBytesPerApp => (long)(MemoryBytes * Math.Clamp((double)CallsPerApp / Calls, 0.5, 1));

    /// <summary>The most calls that wait for a slot.</summary>
    public int Waiting { get; init; } = 256;

    public TimeSpan WaitTime { get; init; } = TimeSpan.FromSeconds(5);
}
