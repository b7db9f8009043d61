namespace QuilActors.Protocols.Services.Apps;

/// <summary>A position that, by the recorded times, was the head at the time that a user has named.</summary>
/// <param name="Until">The time of the next position; null if there is none.</param>
sealed record TimeMatch(long Sequence, long Since, long? Until);

/// <summary>Decides which position a time names. After a <see cref="ClockStep"/>, a time can occur more than once, and
/// the log does not say which clock was right. It refuses instead of guessing.</summary>
static class RestoreTimes
{
    /// <summary>Marks a sequence where users could also give a time.</summary>
    public const string PositionPrefix = "position:";

    /// <summary>The stretches of a history in which times do not fall, and that may contain the time.</summary>
    public static IEnumerable<RestoreTarget> RangesFor(long time, IReadOnlyList<ClockStep> steps, long head)
    {
        for (var index = 0; index <= steps.Count; index++)
        {
            var (start, end) = (steps.ElementAtOrDefault(index - 1), steps.ElementAtOrDefault(index));
            if (!(time < start?.To || time >= end?.From))
                yield return new(end is null ? head : end.Sequence - 1, time) { Since = start?.Sequence ?? 0 };
        }
    }

    /// <param name="matches">At least one.</param>
    /// <exception cref="Refusal">The time is ambiguous. The message names the positions.</exception>
    public static long Choose(IReadOnlyList<TimeMatch> matches, IReadOnlyList<ClockStep> steps, long now)
    {
        // A time that is still in the future is known to be wrong.
        var plausible = matches.Where(match => !(match.Until > now + ClockSteps.ToleranceMs)).ToList();
        if (plausible is [var only] && !steps.Any(step => step.Sequence > only.Sequence && step.To < only.Until))
            return only.Sequence;
        var choices = matches.Select(Describe).Concat(steps.Where(step => step.Sequence > matches[^1].Sequence).Take(1)
            .Select(static step => $"{PositionPrefix}{step.Sequence - 1} is the last before the clock was set back"));
        throw new Refusal(Refusal.Invalid, "the members' clock was set back, so the state at that time is not certain; "
            + $"give --at a position instead: {string.Join("; ", choices)}");
    }

    static string Describe(TimeMatch match) => $"{PositionPrefix}{match.Sequence} is dated {Labels.Time(match.Since)}"
        + (match.Until is { } next ? $", and the next one {Labels.Time(next)}" : ", and is the newest");
}
