using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A leaky bucket of one account's unpaid reads. It drains at the rate that is served without pay anyway, so
/// reads that the account never counted, as when a member crashed, do not slow it down for good.</summary>
sealed class ReadCredit
{
    public const long Bytes = 64 << 20, FreeBytesPerSecond = 1 << 20;

    /// <summary>Well below a reader's timeout, so that a slowed read still succeeds.</summary>
    public const int DelaySecondsMax = 3;

    double _unpaid;
    Instant _drainedAt;

    /// <summary>Counts a read, and returns how long it must wait.</summary>
    public TimeSpan Take(int bytes, Instant now)
    {
        var left = Math.Max(0, _unpaid - ((now - _drainedAt).TotalSeconds * FreeBytesPerSecond));
        (_unpaid, _drainedAt) = (Math.Min(left + bytes, Bytes + (DelaySecondsMax * FreeBytesPerSecond)), now);
        return TimeSpan.FromSeconds(Math.Max(0, _unpaid - Bytes) / FreeBytesPerSecond);
    }

    /// <param name="price">Positive units for one TiB.</param>
    public void Repay(ulong units, ulong price)
        => _unpaid = Math.Max(0, _unpaid - ((double)units * MarketTerms.TiB / price));
}
