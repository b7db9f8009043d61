using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Transport;

/// <summary>A leaky bucket for the bytes of all circuits. Senders are scheduled in the order in which they ask, so busy
/// circuits share the rate. Pure, and not thread-safe.</summary>
sealed class RelayPacer(long bytesPerSecond)
{
    public static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(100);

    Instant _emptyAt;

    /// <summary>Charges the bytes and returns how long to wait before sending them.</summary>
    public TimeSpan Take(int bytes, Instant now)
    {
        var cost = TimeSpan.FromTicks(bytes * TimeSpan.TicksPerSecond / bytesPerSecond);
        _emptyAt = (_emptyAt > now ? _emptyAt : now) + cost;
        var wait = _emptyAt - now - Burst;
        return wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
    }
}
