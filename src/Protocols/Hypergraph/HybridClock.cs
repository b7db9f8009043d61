using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A hybrid logical clock: 48-bit milliseconds since 1970 || 16-bit counter. It is monotonic and stays ahead
/// of every timestamp that it has observed.</summary>
sealed class HybridClock
{
    public ulong Last { get; private set; }

    public void Observe(ulong hlc) => Last = Math.Max(Last, hlc);

    public ulong Next(Instant now) => Last = Peek(now);

    /// <summary>What <see cref="Next"/> would return.</summary>
    internal ulong Peek(Instant now) => Math.Max(Last + 1, (ulong)Math.Max(0, now.UnixMilliseconds) << 16);

    /// <summary>The physical time of a timestamp.</summary>
    public static Instant TimeOf(ulong hlc) => Instant.FromUnixMilliseconds((long)(hlc >> 16));
}
