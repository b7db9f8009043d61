using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Inspection;

/// <summary>How long one cell's messages waited and were handled: one message in <see cref="Every"/> is timed.
/// </summary>
sealed class ProcessingTimes
{
    /// <summary>The default sampling interval in messages; a power of two.</summary>
    public const int Every = 64;

    /// <summary>The sampling interval for actors above half a million messages per second, where a sample's three clock
    /// reads cost as much as two or three messages.</summary>
    public const int EveryMax = 1024;

    /// <summary>The target minimum time between samples, in 100 ns ticks.</summary>
    const long GapMin = 100 * TimeSpan.TicksPerMicrosecond;

    readonly DurationHistogram _handling = new();
    readonly DurationHistogram _waiting = new();
    long _last;
    long _longest;
    long _certain;

    /// <summary>Total handler time in 100 ns ticks, extrapolated from samples. A new maximum is treated as an outlier:
    /// the other messages that it represents count as the previous maximum.</summary>
    public long BusyTicks { get; private set; }

    /// <param name="ticks">100 ns.</param>
    /// <param name="weight">Messages it stands for.</param>
    public void Handled(long ticks, int weight)
    {
        _handling.Record(ticks);
        _certain = BusyTicks + ticks;
        BusyTicks = _certain + Math.Min(ticks, _longest) * (weight - 1);
        _longest = Math.Max(_longest, ticks);
    }

    /// <param name="ticks">100 ns.</param>
    public void Waited(long ticks) => _waiting.Record(ticks);

    /// <summary>Returns the next sampling interval in messages.</summary>
    /// <param name="now">When this sample began, 100 ns ticks.</param>
    /// <param name="every">The current sampling interval.</param>
    public int NextEvery(long now, int every)
    {
        var gap = now - _last;
        _last = now;
        // The messages between two samples took no longer than the time between them.
        BusyTicks = Math.Min(BusyTicks, _certain + gap);
        return gap < GapMin ? Math.Min(2 * every, EveryMax)
            : gap > 4 * GapMin ? Math.Max(every / 2, Every)
            : every;
    }

    public ActorTimesView Take() => new(
        BusyTicks / (double)TimeSpan.TicksPerSecond, Microseconds(_handling, 0.5), Microseconds(_handling, 0.99),
        Microseconds(_waiting, 0.5), Microseconds(_waiting, 0.99));

    static double Microseconds(DurationHistogram times, double part)
        => times.Quantile(part) / (double)TimeSpan.TicksPerMicrosecond;
}
