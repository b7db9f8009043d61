namespace QuilActors.Cli.Up;

/// <summary>Counters that show whether a process is making progress.</summary>
/// <param name="Lines">Lines it wrote to its log.</param>
/// <param name="Answers">Requests it responded to.</param>
/// <param name="Worked">Processor time it used.</param>
readonly record struct ProgressCounters(long Lines, long Answers, TimeSpan Worked);

/// <summary>A watchdog that distinguishes a stalled process from a slow one. On a busy machine everything is slow, so
/// only time without progress counts.</summary>
/// <param name="limit">The time without progress after which the process is stalled.</param>
/// <param name="now">The time on a monotonic clock.</param>
sealed class StallDetector(TimeSpan limit, TimeSpan now)
{
    /// <summary>Processor time counts as progress from 1/60 of the limit, because a hung process still runs its
    /// timers.</summary>
    const int WorkShare = 60;

    /// <summary>One polling interval counts for at most 1/10 of the limit: a longer one means that the watchdog itself
    /// was suspended or starved.</summary>
    const int LookShare = 10;

    ProgressCounters _last;
    TimeSpan _looked = now;
    TimeSpan _silent;

    /// <summary>Records the counters; returns true once there has been no progress for the whole limit.</summary>
    public bool IsStalled(ProgressCounters signs, TimeSpan now)
    {
        var step = now - _looked;
        _looked = now;
        if (signs.Lines != _last.Lines || signs.Answers != _last.Answers
            || signs.Worked - _last.Worked >= limit / WorkShare)
            (_last, _silent) = (signs, TimeSpan.Zero);
        else
            _silent += step < limit / LookShare ? step : limit / LookShare;
        return _silent >= limit;
    }
}
