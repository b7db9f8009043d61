using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Backups;

/// <summary>What the operator has set. A restored network keeps it, but pauses it.</summary>
/// <param name="Keep">How many of the newest backups are kept.</param>
/// <param name="KeepDaily">For so many days that have backups, the last of each is kept too.</param>
sealed record BackupSchedule(BackupTarget Target, long EverySeconds, int Keep, int KeepDaily, int KeepWeekly)
{
    public const string Key = "backup-schedule";
    public const int KeepMax = 500;
    public const long EverySecondsMin = 10, EverySecondsMax = 31 * TimeSpan.SecondsPerDay;
    public const long ReadEverySecondsMax = 365 * TimeSpan.SecondsPerDay;

    /// <summary>With the reads of new data, this stays within an allowance of the stored volume a month.</summary>
    const long ReadEverySecondsDefault = 60 * TimeSpan.SecondsPerDay;

    /// <summary>Unchanged data in a bucket is downloaded once in this period; null for the default.</summary>
    public long? ReadEverySeconds { get; init; }

    public TimeSpan ReadEvery => TimeSpan.FromSeconds(ReadEverySeconds ?? ReadEverySecondsDefault);

    public long EveryMs => EverySeconds * TimeSpan.MillisecondsPerSecond;

    public static BackupSchedule Default(BackupTarget target) => new(target, TimeSpan.SecondsPerDay, 7, 0, 0);

    public bool KeepsLessThan(BackupSchedule other)
        => Keep < other.Keep || KeepDaily < other.KeepDaily || KeepWeekly < other.KeepWeekly;

    public string? FindFault() => this switch
    {
        { EverySeconds: < EverySecondsMin or > EverySecondsMax } => "the interval must be from 10 seconds to 31 days",
        { ReadEverySeconds: < 0 or > ReadEverySecondsMax } => "the period of reading must be from 0 to 365 days",
        { Keep: < 1 or > KeepMax } => $"keep from 1 to {KeepMax} backups, not {Keep}",
        { KeepDaily: < 0 or > KeepMax } or { KeepWeekly: < 0 or > KeepMax }
            => $"keep from 0 to {KeepMax} daily and weekly backups",
        _ => Target.FindFault(),
    };
}

/// <summary>A backup that was stored and verified.</summary>
/// <param name="Time">It has the writes that were acknowledged before this time.</param>
/// <param name="Losses">Blocks and objects that the members could not read.</param>
/// <param name="DamagedPacks">Packs of earlier backups that were missing or damaged, and were replaced.</param>
sealed record BackupResult(
    string Id, long Time, uint KeyEpoch, long Bytes, long WrittenBytes, long Losses, int DamagedPacks)
{
    /// <summary>Why a file of an earlier backup could not be read, and was not reused; null if all could.</summary>
    public string? ReadError { get; init; }
}

/// <summary>The progress of these members' backups. Times are the table's, in milliseconds since 1970.</summary>
sealed record BackupState
{
    public const string Key = "backup-state";

    /// <summary>When the last backup was completed, or else when the target was set; 0 after a restore.</summary>
    public long Since { get; init; }

    /// <summary>The only member that writes to a folder; null for a bucket.</summary>
    public BackupMember? FolderOwner { get; init; }

    /// <summary>The nonce of the run that has the lease; null if there is none.</summary>
    public string? Run { get; init; }

    /// <summary>The member of the newest run.</summary>
    public BackupMember? Member { get; init; }

    public long Started { get; init; }

    /// <summary>When that run last renewed its lease, or ended.</summary>
    public long Renewed { get; init; }

    public long WrittenBytes { get; init; }

    /// <summary>Counts the requests for a backup now.</summary>
    public long Requested { get; init; }

    /// <summary>The requests that came before the newest run began.</summary>
    public long Serving { get; init; }

    /// <summary>The requests that came before a run that has ended.</summary>
    public long Served { get; init; }

    /// <summary>The last request that asked to read all reused data.</summary>
    public long ReadAllRequest { get; init; }

    /// <summary>No backup has read all its data since the retention was lowered.</summary>
    public bool IsRetentionLowered { get; init; }

    /// <summary>Failed runs in a row.</summary>
    public int Failures { get; init; }

    public string? Error { get; init; }

    public BackupResult? Last { get; init; }

    /// <summary>The nonces of the backups that these members made. Retention deletes no others.</summary>
    public string[]? Owned { get; init; }

    /// <summary>The time of the backup from which these members were restored; 0 if there is none.</summary>
    public long Origin { get; init; }

    public Row ToRow() => new(Key, BackupRowJson.Default.Encode(this));
}

/// <param name="Key">Its public key.</param>
sealed record BackupMember(string Key, string Name);

/// <summary>Decides when a backup is due, and when it was missed.</summary>
sealed record BackupPlan(BackupSchedule Schedule, BackupState State)
{
    public const long LeaseMs = TimeSpan.MillisecondsPerMinute;

    const int FirstAttempts = 2;
    const long HandoverMs = 10_000, HourMs = TimeSpan.MillisecondsPerHour;

    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(30), TimeSpan.FromHours(1));

    /// <summary>Restored members write nothing until they are asked to, since the target may be in use.</summary>
    public bool IsPaused => State is { Since: 0, Requested: 0 };

    /// <summary>Whether the next run may download unchanged data. Hourly retries must not add up to a large bill.
    /// </summary>
    public bool MayDownload => State.Requested > State.Served || State.Failures < FirstAttempts;

    /// <summary>Whether the next run verifies all the data that it reuses.</summary>
    public bool ReadsAll => State.ReadAllRequest > State.Served || (State.IsRetentionLowered && MayDownload);

    /// <summary>Whether the next run fails on a block that may return, rather than leave it out.</summary>
    public bool AwaitsBlocks => State.Failures < FirstAttempts && State.Last is not { Losses: > 0 };

    /// <returns>Null without a schedule.</returns>
    public static BackupPlan? Of(Rows rows) => rows[BackupSchedule.Key] is not { } schedule ? null : new(
        JsonSerializer.Deserialize(schedule, BackupRowJson.Default.BackupSchedule)!,
        rows[BackupState.Key] is { } row ? JsonSerializer.Deserialize(row, BackupRowJson.Default.BackupState)! : new());

    public bool IsRunning(long now) => State.Run is not null && Math.Abs(now - State.Renewed) < LeaseMs;

    public bool IsMissed(long now)
        => State.Since > 0 && now - State.Since > Schedule.EveryMs + Math.Clamp(Schedule.EveryMs, LeaseMs, HourMs);

    /// <summary>A member that has failed lets the others try first.</summary>
    public bool IsDue(long now, uint keyEpoch, string member)
        => !IsPaused && !IsRunning(now) && (State.FolderOwner?.Key ?? member) == member
            && now >= NextAt(now, keyEpoch, State.Member?.Key == member ? HandoverMs : 0);

    public long NextAt(long now, uint keyEpoch, long retryDelayMs = 0)
    {
        var hasClockGoneBack = State.Renewed > now + LeaseMs;
        if (State.Requested > State.Served || State.Run is not null || hasClockGoneBack)
            return now;
        if (State.Failures > 0)
        {
            var backoff = Pauses.MillisecondsAt(State.Failures - 1);
            return State.Renewed + Math.Min(backoff, Schedule.EveryMs) + retryDelayMs;
        }
        // The owner's words work only once the target has the keys of a rotation.
        if (State.Last is not { } last || last.KeyEpoch < keyEpoch)
            return now;
        // Garbage is collected between backups, so a slow one is followed by a pause.
        var pause = Math.Min(State.Renewed - State.Started, Schedule.EveryMs);
        return Math.Max(Math.Min(State.Started, State.Renewed) + Schedule.EveryMs, State.Renewed + pause);
    }
}

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BackupPlan))]
[JsonSerializable(typeof(BackupStep))]
sealed partial class BackupRowJson : JsonSerializerContext;
