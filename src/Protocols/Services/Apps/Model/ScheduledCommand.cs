namespace QuilActors.Protocols.Services.Apps;

/// <summary>The state of a schedule that runs a command, as part of a <see cref="ProcessPlan"/>. Times are milliseconds
/// since 1970. Property names are a stored format.</summary>
sealed record ScheduledCommand(AppTrigger Trigger)
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(1), TimeoutMax = TimeSpan.FromDays(7);

    /// <summary>Null if the schedule has no further time.</summary>
    public long? Next { get; init; }

    /// <summary>Null unless a run is due and has not started.</summary>
    public long? DueSince { get; init; }

    /// <summary>The id of the one-off instance of the current run.</summary>
    public long? Instance { get; init; }

    /// <summary>When the last run ended.</summary>
    public long? EndedAt { get; init; }

    /// <summary>Why the last run failed.</summary>
    public string? Error { get; init; }

    /// <summary>The runs that have ended, including the failures.</summary>
    public long Runs { get; init; }

    public long Failures { get; init; }

    /// <summary>The scheduled times at which the previous run had not ended.</summary>
    public long Skips { get; init; }

    public bool IsWaiting => DueSince is not null && Instance is null;
}

/// <param name="Number">Counts from 1, in the order of the app's triggers.</param>
/// <param name="State">A schedule that sends events has only its next time.</param>
sealed record NumberedSchedule(int Number, ScheduledCommand State);

sealed record ScheduleList(IReadOnlyList<NumberedSchedule> Items);
