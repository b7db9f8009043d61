namespace QuilActors.Actors.Net;

/// <summary>Limits the resources of a peer's inbound streams across all its connections. Thread-safe.</summary>
sealed class InboundLimits
{
    /// <summary>Concurrent requests of the protocols that allow visitors.</summary>
    const int VisitsMax = 16;

    int _pings, _channels, _visits;
    long _bytes;

    /// <summary>A visitor may open streams only for the built-in protocols and those that allow it.</summary>
    internal bool IsVisitor { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    internal bool TryTakePing() => TryTake(ref _pings, NetLimits.PingStreamsPerPeerMax);

    internal void ReleasePing() => Interlocked.Decrement(ref _pings);

    internal bool TryTakeChannel() => TryTake(ref _channels, NetLimits.InboundChannelsPerPeerMax);

    internal void ReleaseChannel() => Interlocked.Decrement(ref _channels);

    internal bool TryTakeVisit() => TryTake(ref _visits, VisitsMax);

    internal void ReleaseVisit() => Interlocked.Decrement(ref _visits);

    internal bool TryHoldBytes(int bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) <= NetLimits.InboundBytesPerPeerMax)
            return true;
        Interlocked.Add(ref _bytes, -bytes);
        return false;
    }

    internal void ReleaseBytes(int bytes) => Interlocked.Add(ref _bytes, -bytes);

    static bool TryTake(ref int count, int max)
    {
        if (Interlocked.Increment(ref count) <= max)
            return true;
        Interlocked.Decrement(ref count);
        return false;
    }
}
