using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>A <see cref="TokenBucket"/> for the threads of several connections.</summary>
sealed class SharedBucket(double perSecond, double burst)
{
    readonly Lock _lock = new();
    readonly TokenBucket _bucket = new(perSecond, burst);

    public bool TryTake(double cost, TimeSpan now)
    {
        lock (_lock)
            return _bucket.TryTake(cost, now);
    }

    /// <inheritdoc cref="TokenBucket.Take"/>
    public TimeSpan Take(double cost, TimeSpan now)
    {
        lock (_lock)
            return _bucket.Take(cost, now);
    }
}
