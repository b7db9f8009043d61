using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>A <see cref="TokenBucket"/> that paces the byte streams of several threads.</summary>
sealed class SharedRateLimiter(double perSecond, double burst)
{
    readonly Lock _lock = new();
    readonly TokenBucket _bucket = new(perSecond, burst);

    /// <inheritdoc cref="TokenBucket.Take"/>
    public TimeSpan Take(double cost, TimeSpan now)
    {
        lock (_lock)
            return _bucket.Take(cost, now);
    }
}
