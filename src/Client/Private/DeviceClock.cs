using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>A device's clock, beside the time that its relay has stated last. Thread-safe.</summary>
sealed class DeviceClock(PrivateOptions options)
{
    volatile Statement? _last;
    int _hasTold;

    public TwoClocks Now
        => _last is { } last ? TwoClocks.Of(Own, last.Time, last.Lead) : TwoClocks.Of(Own, null, default);

    /// <summary>The date for whatever is written or received now.</summary>
    public DateTimeOffset Stamp => new(Now.Latest.Ticks, TimeSpan.Zero);

    Instant Own => options.Time.GetUtcNow().ToInstant();

    /// <summary>Takes the date of an answer, and tells the user once if it is far from the device's.</summary>
    public void Hear(DateTimeOffset date)
    {
        var lead = date.ToInstant() - Own;
        _last = new(date.ToInstant(), lead);
        if (lead.Duration() <= TwoClocks.Tolerance || Interlocked.Exchange(ref _hasTold, 1) == 1)
            return;
        options.OnNotice?.Invoke(FormattableString.Invariant(
            $"this device's clock says {date - lead:yyyy-MM-dd HH:mm} UTC, but the relay's {date:yyyy-MM-dd HH:mm}")
            + "; correct the clock and the time zone, or tell the relay's operator");
    }

    sealed record Statement(Instant Time, TimeSpan Lead);
}
