namespace QuilActors.Protocols.Wire;

/// <summary>Limits a rate, either by refusing or by pausing. The caller supplies a monotonic time. Not thread-safe.
/// </summary>
sealed class TokenBucket
{
    readonly double _perPeriod, _atFirst, _spentMin;
    readonly TimeSpan _period;

    /// <summary>Counted from the start, less what has accrued since. The bucket is full at the minimum.</summary>
    double _spent;
    TimeSpan _refilled;

    /// <param name="burst">What it holds at first, and at most.</param>
    public TokenBucket(double perSecond, double burst)
        : this(perSecond, TimeSpan.FromSeconds(1), burst, burst)
    {
    }

    TokenBucket(double perPeriod, TimeSpan period, double atFirst, double burst)
        => (_perPeriod, _period, _atFirst, _spentMin) = (perPeriod, period, atFirst, atFirst - burst);

    /// <summary>As of the last refill; negative in debt.</summary>
    public double Tokens => _atFirst - _spent;

    public static TokenBucket Empty(double perSecond, double burst, TimeSpan start)
        => new(perSecond, TimeSpan.FromSeconds(1), 0, burst) { _refilled = start };

    /// <summary>Its tokens are ticks, and a cost is the time in which it accrues. Nothing is rounded.</summary>
    public static TokenBucket OfTicks(TimeSpan burst) => new(1, TimeSpan.FromTicks(1), burst.Ticks, burst.Ticks);

    /// <returns>The tokens.</returns>
    public double Refill(TimeSpan now)
    {
        if (now > _refilled)
        {
            Refund((now - _refilled) / _period * _perPeriod);
            _refilled = now;
        }
        return Tokens;
    }

    /// <summary>A full bucket is no different from a new one, so its owner may forget it.</summary>
    public bool IsFull(TimeSpan now)
    {
        Refill(now);
        return _spent <= _spentMin;
    }

    public bool TryTake(double cost, TimeSpan now)
    {
        Refill(now);
        var fits = _spent + cost <= _atFirst;
        Spend(fits ? cost : 0);
        return fits;
    }

    /// <summary>Takes the tokens even if that leaves a debt.</summary>
    /// <returns>How long the caller must pause to keep to the rate.</returns>
    public TimeSpan Take(double cost, TimeSpan now)
    {
        Refill(now);
        Spend(cost);
        return TimeUntil(0);
    }

    /// <summary>Takes the tokens as of the last refill, even if that leaves a debt.</summary>
    public void Spend(double cost) => _spent += cost;

    public void Refund(double tokens) => _spent = Math.Max(_spentMin, _spent - tokens);

    /// <summary>How long after the last refill it has this many tokens.</summary>
    public TimeSpan TimeUntil(double tokens) => new((long)(Math.Max(0, tokens - Tokens) / _perPeriod * _period.Ticks));
}
