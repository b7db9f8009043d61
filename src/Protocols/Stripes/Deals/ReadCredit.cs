using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A token bucket for one account's unpaid reads. It fills at the rate that is served without pay anyway, so
/// reads that the account never counted, as when a member crashed, do not slow it down for good.</summary>
sealed class ReadCredit
{
    public const long Bytes = 64 << 20, FreeBytesPerSecond = 1 << 20;

    /// <summary>Well below a reader's timeout, so that a slowed read still succeeds.</summary>
    public const int DelaySecondsMax = 3;

    readonly TokenBucket _credit = new(FreeBytesPerSecond, Bytes);

    /// <summary>Counts a read, and returns how long it must wait.</summary>
    public TimeSpan Take(int bytes, Instant now)
    {
        _credit.Take(bytes, now.SinceOrigin);
        // A debt beyond the longest delay is forgiven.
        _credit.Refund(Math.Max(0, -_credit.Tokens - (DelaySecondsMax * FreeBytesPerSecond)));
        return _credit.TimeUntil(0);
    }

    /// <param name="price">Positive units for one TiB.</param>
    public void Repay(ulong units, ulong price) => _credit.Refund((double)units * MarketTerms.TiB / price);
}
