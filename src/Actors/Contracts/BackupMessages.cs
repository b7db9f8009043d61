using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Backups;

namespace QuilActors.Actors;

/// <summary>A request about scheduled backups to /user/storage of any member. The answer is a
/// <see cref="BackupStatusView"/> or <see cref="StorageRefused"/>.</summary>
abstract record BackupRequest
{
    public static readonly TimeSpan Timeout = TimeSpan.FromDays(7);
}

sealed record GetBackupStatus : BackupRequest;

[Secret]
sealed record ScheduleBackups(BackupScheduleRequest Change) : BackupRequest;

sealed record UnscheduleBackups : BackupRequest;

/// <summary>Answered once the target has a backup with all writes acknowledged before this request.</summary>
sealed record MakeBackup(bool ReadsAll = false) : BackupRequest;

/// <summary>Answer: a list of <see cref="StoredBackupView"/>.</summary>
sealed record ListBackups : BackupRequest;

/// <summary>Answer: the backup, opened with this member's keys. The asker must dispose of its store.</summary>
/// <param name="Target">Null for that of the schedule.</param>
/// <param name="Id">Null for the newest.</param>
[Secret]
sealed record OpenBackup(BackupTarget? Target, string? Id) : BackupRequest;

/// <summary>Answer: a list of <see cref="PrunedHistoryView"/>, once this member's table has caught up.</summary>
sealed record ListPrunes : BackupRequest;

/// <summary>To /user/storage: this member's copy of the plan, every few seconds while there is one.</summary>
[Secret]
sealed record BackupPlanSeen(BackupPlan Plan);
