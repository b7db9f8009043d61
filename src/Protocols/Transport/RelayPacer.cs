using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Transport;

/// <summary>A token bucket for the bytes of all circuits. Senders are scheduled in the order in which they ask, so busy
/// circuits share the rate. Pure, and not thread-safe.</summary>
sealed class RelayPacer(long bytesPerSecond)
{
    public static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(100);

    readonly TokenBucket _time = TokenBucket.OfTicks(Burst);

    /// <summary>Charges the bytes and returns how long to wait before sending them.</summary>
    public TimeSpan Take(int bytes, Instant now)
        => _time.Take(bytes * TimeSpan.TicksPerSecond / bytesPerSecond, now.SinceOrigin);
}
