using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>Restores one app from a scheduled backup.</summary>
/// <param name="App">Its name in the backup.</param>
sealed record AppRestoreRequest(string? App)
{
    /// <summary>Makes a private copy of this name, and leaves the app alone.</summary>
    public string? As { get; init; }

    /// <summary>The id of a backup; by default the newest.</summary>
    public string? Backup { get; init; }

    /// <summary>A folder on this node's machine, or a bucket's URL; by default that of the schedule.</summary>
    public string? Target { get; init; }

    /// <summary>Required with a bucket as the target.</summary>
    public string? AccessKeyId { get; init; }

    /// <summary>Required with a bucket as the target.</summary>
    public string? SecretAccessKey { get; init; }

    /// <summary>The bucket's region, if its server does not name it.</summary>
    public string? Region { get; init; }

    public override string ToString() => $"{App}";
}

/// <summary>An app after its restore.</summary>
/// <param name="Backup">The id of the backup.</param>
/// <param name="Made">The time of its contents.</param>
/// <param name="Data">Present if only its database or volume was restored.</param>
/// <param name="Created">Present if the app did not exist. Its `rollout` starts it.</param>
sealed record AppRestoreView(string Backup, Instant Made, AppDatabaseChangeView? Data, AppChangeView? Created)
{
    /// <summary>Whether the data is a volume, and not a database.</summary>
    public bool IsVolume { get; init; }
}

/// <summary>Sets the schedule of backups. An absent field keeps its value.</summary>
sealed record BackupScheduleRequest
{
    /// <summary>An absolute path on this node's machine, or https://HOST/BUCKET[/PREFIX].</summary>
    public string? Target { get; init; }

    /// <summary>Required with a bucket as the target.</summary>
    public string? AccessKeyId { get; init; }

    /// <summary>Required with a bucket as the target. No route returns it.</summary>
    public string? SecretAccessKey { get; init; }

    /// <summary>The bucket's region, if its server does not name it.</summary>
    public string? Region { get; init; }

    /// <summary>The interval; at first a day.</summary>
    public long? EverySeconds { get; init; }

    /// <summary>How many of the newest backups are kept; at first 7.</summary>
    public int? Keep { get; init; }

    /// <summary>For so many days that have backups, the last of each is kept too.</summary>
    public int? KeepDaily { get; init; }

    /// <summary>The same for weeks.</summary>
    public int? KeepWeekly { get; init; }

    /// <summary>Unchanged data in a bucket is downloaded and verified once in this period; at first 60 days.</summary>
    public long? ReadEverySeconds { get; init; }

    public override string ToString() => nameof(BackupScheduleRequest);
}

/// <summary>The schedule of backups, and how they fare.</summary>
sealed record BackupStatusView
{
    /// <summary>Null if no backups are scheduled.</summary>
    public BackupScheduleView? Schedule { get; init; }

    /// <summary>The newest backup that these members stored and verified; null if there is none.</summary>
    public LastBackupView? Last { get; init; }

    /// <summary>Null unless a backup is being made.</summary>
    public RunningBackupView? Running { get; init; }

    /// <summary>True after a restore, until a backup is requested or the schedule is set again.</summary>
    public bool? IsPaused { get; init; }

    /// <summary>When the next one is due; null while one runs, or while they are paused.</summary>
    public Instant? Next { get; init; }

    /// <summary>Failed attempts in a row.</summary>
    public int Failures { get; init; }

    /// <summary>What needs an operator's attention.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}

/// <param name="Target">A folder, or the URL of a bucket.</param>
/// <param name="Member">The member that has the folder; null for a bucket.</param>
sealed record BackupScheduleView(
    string Target, string? Member, long EverySeconds, int Keep, int KeepDaily, int KeepWeekly)
{
    /// <summary>Unchanged data is downloaded and verified once in this period; null for a folder.</summary>
    public long? ReadEverySeconds { get; init; }
}

/// <param name="Time">It has the writes that were acknowledged before this time.</param>
/// <param name="Bytes">The size of the packs that it needs, most of which it shares with other backups.</param>
/// <param name="WrittenBytes">What it added to the target.</param>
/// <param name="Losses">Blocks and objects that it lacks because the members could not read them.</param>
/// <param name="DamagedPacks">Packs of earlier backups that it found missing or damaged, and replaced.</param>
sealed record LastBackupView(string Id, Instant Time, long Bytes, long WrittenBytes, long Losses, int DamagedPacks);

/// <param name="WrittenBytes">What it has added to the target so far.</param>
sealed record RunningBackupView(string Member, Instant Started, long WrittenBytes);

/// <summary>A backup in a target.</summary>
/// <param name="Id">The network that made it, and its number.</param>
/// <param name="Contents">Null if it cannot be read, is damaged, or was made with other keys.</param>
/// <param name="Bytes">The size of the packs that it needs, most of which it shares with other backups.</param>
/// <param name="Losses">Blocks and objects that it lacks.</param>
sealed record StoredBackupView(string Id, RecoveryPointView? Contents, long Bytes, long Losses)
{
    /// <summary>Why the target did not return a file that it needs. The backup may be intact.</summary>
    public string? ReadError { get; init; }
}

/// <summary>The history of a database or volume that was shortened by a command.</summary>
/// <param name="PrunedTo">The position before which it was deleted.</param>
sealed record PrunedHistoryView(string App, long PrunedTo);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(BackupScheduleRequest))]
[JsonSerializable(typeof(BackupStatusView))]
[JsonSerializable(typeof(AppRestoreRequest))]
[JsonSerializable(typeof(AppRestoreView))]
[JsonSerializable(typeof(ItemList<StoredBackupView>))]
[JsonSerializable(typeof(ItemList<PrunedHistoryView>))]
sealed partial class BackupAdminJson : JsonSerializerContext;
