using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A token bucket for background transfers. It may go into debt, so that a stripe larger than the burst is
/// still repaired.</summary>
sealed class TransferBudget(StorageTuning tuning, Instant start)
{
    readonly TokenBucket _bytes = TokenBucket.Empty(
        tuning.Rate, Math.Min(tuning.Rate * tuning.RoundInterval.TotalSeconds, tuning.BatchBytes), start.SinceOrigin);

    public bool HasBytes => _bytes.Tokens >= 0;

    /// <summary>How long it takes to pay off the debt.</summary>
    public TimeSpan Wait => TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(0, -_bytes.Tokens) * 1_000 / tuning.Rate));

    public void Refill(Instant now) => _bytes.Refill(now.SinceOrigin);

    public void Spend(long bytes) => _bytes.Spend(bytes);
}
