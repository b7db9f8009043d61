namespace QuilActors.TestKit.VirtualTime;

/// <summary>Supplies the clock and runs the turns and timers of an actor system in virtual time.</summary>
interface IVirtualHost
{
    /// <summary>UTC since 0001-01-01, 100 ns ticks.</summary>
    long UtcTicks { get; }

    /// <summary>Monotonic time with an arbitrary origin, in 100 ns ticks.</summary>
    long MonoTicks { get; }

    /// <summary>Queues a turn.</summary>
    void Enqueue(IThreadPoolWorkItem turn);

    /// <summary>Schedules a timer on the monotonic clock.</summary>
    void Arm(long dueMono, VirtualTimer timer);
}

/// <summary>A timer in virtual time.</summary>
abstract class VirtualTimer
{
    /// <summary>Whether the timer was cancelled.</summary>
    public abstract bool IsCancelled { get; }

    public abstract void Fire();
}
