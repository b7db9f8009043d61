using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Describes a <see cref="BackupPlan"/> for operators, without its credentials.</summary>
static class BackupStatus
{
    public static BackupStatusView Of(BackupPlan? plan, Instant time, uint keyEpoch)
    {
        if (plan is not var (schedule, state))
            return new();
        var now = time.UnixMilliseconds;
        return new()
        {
            Schedule = new(schedule.Target.Location, state.FolderOwner?.Name, schedule.EverySeconds, schedule.Keep,
                schedule.KeepDaily, schedule.KeepWeekly)
            { ReadEverySeconds = schedule.Target.IsBucket ? (long)schedule.ReadEvery.TotalSeconds : null },
            Last = state.Last is not { } last ? null : new(last.Id, Instant.FromUnixMilliseconds(last.Time),
                last.Bytes, last.WrittenBytes, last.Losses, last.DamagedPacks),
            Running = !plan.IsRunning(now) ? null
                : new(state.Member!.Name, Instant.FromUnixMilliseconds(state.Started), state.WrittenBytes),
            IsPaused = plan.IsPaused ? true : null,
            Next = plan.IsPaused || plan.IsRunning(now) ? null
                : Instant.FromUnixMilliseconds(plan.NextAt(now, keyEpoch)),
            Failures = state.Failures,
            Problems = [.. Problems(plan, time)],
        };
    }

    /// <summary>The most serious first.</summary>
    public static IEnumerable<string> Problems(BackupPlan plan, Instant time)
    {
        var (state, now) = (plan.State, time.UnixMilliseconds);
        if (plan.IsPaused)
            yield return "backups are paused since the restore; `quil backup resume` continues them";
        if (state.Error is { } error)
            yield return $"{(state.Failures > 0 ? "the last backup" : "deleting old backups")} failed: {error}";
        if (plan.IsMissed(now))
        {
            var cause = plan.IsRunning(now) ? "; one is still running"
                : state.FolderOwner is { } owner ? $"; only {owner.Name} has the folder" : "";
            var minutes = (now - state.Since) / TimeSpan.MillisecondsPerMinute;
            yield return $"a backup was missed: none was completed for {minutes} min{cause}";
        }
        if (state.Last is { Losses: > 0 and var losses })
            yield return $"the last backup lacks unreadable blocks ({losses}); `quil fs check` names the objects";
        if (state.Last is { DamagedPacks: > 0 and var damaged })
        {
            yield return $"the backup target had missing or damaged packs ({damaged}); the last backup has replaced "
                + "them, but earlier ones may not restore";
        }
        if (state.Last?.ReadError is { } unread)
            yield return $"the last backup has uploaded data again, since {unread}";
    }
}
