using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A token bucket for background transfers. It may go into debt, so that a stripe larger than the burst is
/// still repaired.</summary>
sealed class TransferBudget(StorageTuning tuning, Instant start)
{
    Instant _updated = start;
    double _bytes;

    public bool HasBytes => _bytes >= 0;

    /// <summary>How long it takes to pay off the debt.</summary>
    public TimeSpan Wait => TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(0, -_bytes) * 1_000 / tuning.Rate));

    public void Refill(Instant now)
    {
        var burst = Math.Min(tuning.Rate * tuning.RoundInterval.TotalSeconds, tuning.BatchBytes);
        (_bytes, _updated) = (Math.Min(burst, _bytes + (tuning.Rate * (now - _updated).TotalSeconds)), now);
    }

    public void Spend(long bytes) => _bytes -= bytes;
}
