namespace QuilActors.Protocols.Wire;

/// <summary>Pauses that grow by a factor, up to a limit. The caller keeps the count or the last pause, and adds any
/// jitter.</summary>
readonly record struct ExponentialBackoff(TimeSpan First, TimeSpan Max, int Factor = 2)
{
    /// <param name="previous">Zero if there was none.</param>
    public TimeSpan After(TimeSpan previous)
        => previous.Ticks > Max.Ticks / Factor ? Max : new(Math.Max(Factor * previous.Ticks, First.Ticks));

    /// <param name="earlier">The number of pauses before this one.</param>
    public TimeSpan At(int earlier)
    {
        var pause = First;
        for (; earlier > 0 && pause < Max; earlier--)
            pause = After(pause);
        return pause;
    }

    /// <inheritdoc cref="At" path="/param"/>
    public long MillisecondsAt(int earlier) => At(earlier).Ticks / TimeSpan.TicksPerMillisecond;
}
