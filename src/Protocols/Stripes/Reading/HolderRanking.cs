using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>How a holder failed a read.</summary>
enum HolderLapse
{
    /// <summary>Other holders were asked later and answered first.</summary>
    Slow,
    Unreachable,
    MissingPiece,
    WrongBytes,
}

/// <summary>Whether a read should ask a holder, from best to worst.</summary>
enum HolderRank
{
    Preferred,

    /// <summary>Only if there are too few others.</summary>
    Avoided,
    Excluded,
}

/// <summary>What recent reads have shown: the usual latency, and a circuit breaker with exponential backoff for each
/// holder. All times are monotonic.</summary>
sealed class HolderRanking
{
    public static readonly TimeSpan HedgeMin = TimeSpan.FromMilliseconds(300), HedgeMax = TimeSpan.FromSeconds(8);
    public static readonly TimeSpan AvoidMin = TimeSpan.FromSeconds(2), AvoidMax = TimeSpan.FromMinutes(1);

    const int LargeBytes = 128 << 10;

    readonly Dictionary<Bytes32, Breaker> _holders = [];

    // Moving averages for small and for large requests.
    readonly TimeSpan[] _latency = [HedgeMin, 2 * HedgeMin];

    /// <summary>How long to wait for a request before asking other holders too.</summary>
    public TimeSpan HedgeAfter(int bytes) => Clamp(3 * LatencyOf(bytes), HedgeMin, HedgeMax);

    public HolderRank RankOf(Bytes32 holder, Instant now)
        => !_holders.TryGetValue(holder, out var known) ? HolderRank.Preferred
            : now < known.ExcludedUntil ? HolderRank.Excluded
            : now < known.AvoidedUntil ? HolderRank.Avoided
            : HolderRank.Preferred;

    /// <summary>Records the latency of an answer that a read used.</summary>
    public void OnAnswer(int bytes, TimeSpan took) => LatencyOf(bytes) += (took - LatencyOf(bytes)) / 8;

    /// <param name="waited">How long a failure took. The holder is excluded for a quarter of that, so that reads fail
    /// fast after a timeout.</param>
    /// <returns>Whether to report it. Concurrent reads see the same outage, which counts once.</returns>
    public bool OnLapse(Bytes32 holder, HolderLapse lapse, Instant now, TimeSpan waited = default)
    {
        // Its other pieces may be intact.
        if (lapse == HolderLapse.MissingPiece)
            return true;
        var known = _holders.GetValueOrDefault(holder);
        var isNew = now >= known.AvoidedUntil || lapse == HolderLapse.WrongBytes;
        if (isNew)
        {
            var pause = lapse == HolderLapse.WrongBytes ? AvoidMax
                : now - known.AvoidedUntil > AvoidMax ? AvoidMin
                : new ExponentialBackoff(AvoidMin, AvoidMax).After(known.Pause);
            known = known with { Pause = pause, AvoidedUntil = now + pause };
        }
        _holders[holder] = waited >= HedgeMax / 2 ? known with { ExcludedUntil = now + waited / 4 } : known;
        return isNew;
    }

    ref TimeSpan LatencyOf(int bytes) => ref _latency[bytes < LargeBytes ? 0 : 1];

    static TimeSpan Clamp(TimeSpan value, TimeSpan min, TimeSpan max)
        => new(Math.Clamp(value.Ticks, min.Ticks, max.Ticks));

    readonly record struct Breaker(TimeSpan Pause, Instant AvoidedUntil, Instant ExcludedUntil);
}
