using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>An app's database or volume, as a majority has stored it.</summary>
/// <param name="State">replicating, starting, failing, asleep, stopped, unused if no app has it, or deleted.</param>
/// <param name="Primary">The node that has the file open; absent if none has.</param>
/// <param name="Position">The number of the last replicated batch of commits.</param>
/// <param name="Changed">The time of that batch.</param>
/// <param name="Earliest">The first time that can be restored.</param>
/// <param name="Problem">The primary's latest failure or a warning, if any.</param>
sealed record AppDatabaseView(
    string App, string State, string? Primary, long Bytes, long LimitBytes, long Position, Instant Changed,
    Instant Earliest, string? Problem)
{
    /// <summary>The stored size of its snapshots and log, including those of the newest state.</summary>
    public long HistoryBytes { get; init; }

    /// <summary>Above this size, the oldest history is deleted.</summary>
    public long HistoryLimitBytes { get; init; }

    /// <summary>The folders that the live version keeps. Present only for a volume, or a database in one, whose sizes
    /// are those of the whole volume.</summary>
    public IReadOnlyList<string>? Paths { get; init; }

    /// <summary>The number of files, folders and links in a volume.</summary>
    public long? Files { get; init; }

    /// <summary>The node that follows a volume's log, to take over quickly; absent if none does.</summary>
    public string? Standby { get; init; }

    /// <summary>Whether that node has caught up.</summary>
    public bool? IsStandbyReady { get; init; }
}

/// <summary>A history after it was shortened.</summary>
/// <param name="FreedBytes">The size of the deleted objects. Those that a branch shares stay.</param>
/// <param name="HistoryBytes">The size of what is left.</param>
/// <param name="Earliest">The first time that can still be restored.</param>
/// <param name="Problem">Why more is left than was asked for; absent otherwise.</param>
sealed record AppHistoryView(string App, long FreedBytes, long HistoryBytes, Instant Earliest, string? Problem);

/// <summary>A page of databases or volumes.</summary>
/// <param name="Next">The cursor of the next page, if there is one.</param>
sealed record AppDatabasePageView(IReadOnlyList<AppDatabaseView> Items, string? Next);

/// <summary>A database or a volume after an import or a restore.</summary>
/// <param name="UndoAt">Restoring this time brings back the replaced content, unless the clock was wrong.</param>
/// <param name="Problem">Why the app has not restarted on the new content; absent if it has, or need not.</param>
sealed record AppDatabaseChangeView(string App, long Bytes, long Position, Instant UndoAt, string? Problem)
{
    /// <summary>Restoring this position brings back the replaced content, whatever the clock did.</summary>
    public long? UndoPosition { get; init; }

    /// <summary>Whether the replaced content was damaged, so that it cannot be brought back.</summary>
    public bool WasDamaged { get; init; }

    /// <summary>What happened to the rest of a volume, if the request named only a part.</summary>
    public string? Note { get; init; }

    /// <summary>After a rescue: up to 1,000 files that were written when the checksum went wrong.</summary>
    public IReadOnlyList<string>? DoubtfulFiles { get; init; }

    /// <summary>After a rescue: the number of all such files.</summary>
    public int? DoubtfulCount { get; init; }
}

/// <summary>Statements that run in order, until one fails.</summary>
/// <param name="Session">Continues on the connection that an earlier response named.</param>
/// <param name="KeepsSession">Whether the connection stays open. If not, an open transaction is rolled back.</param>
sealed record SqlRequest(string Sql, string? Session = null, bool KeepsSession = false)
{
    public const int BytesMax = 16 << 20;
}

/// <summary>A line of the response to SQL. The last line has inTransaction, unless the outcome is unknown.</summary>
sealed record SqlEvent
{
    /// <summary>The id of the connection.</summary>
    public string? Session { get; init; }

    /// <summary>Begins the result of a statement.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>A blob is an object with the field base64.</summary>
    public IReadOnlyList<JsonElement>? Row { get; init; }

    /// <summary>The rows that all statements inserted, updated or deleted.</summary>
    public long? Changes { get; init; }

    public string? Error { get; init; }

    public bool? InTransaction { get; init; }
}

/// <summary>What the apps take of the answering node's disk.</summary>
/// <param name="Items">The largest first.</param>
sealed record AppDiskView(IReadOnlyList<AppSpaceView> Items, long FreeBytes, long DiskBytes);

/// <summary>The disk space of a process app, or of the data that a removed one has left.</summary>
/// <param name="FilesBytes">Its volume or database, as the app sees it.</param>
/// <param name="HistoryBytes">Those files and their earlier states, as every member stores them. What a branch
/// shares counts for its origin.</param>
/// <param name="CacheBytes">This node's working copy.</param>
/// <param name="ImageBytes">The stored code and images of its live version, and what this node has unpacked of them.
/// </param>
sealed record AppSpaceView(string App, long FilesBytes, long HistoryBytes, long CacheBytes, long ImageBytes)
{
    /// <summary>History, cache and images.</summary>
    public long TotalBytes => HistoryBytes + CacheBytes + ImageBytes;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(AppDatabasePageView))]
[JsonSerializable(typeof(AppDatabaseChangeView))]
[JsonSerializable(typeof(AppHistoryView))]
[JsonSerializable(typeof(AppDiskView))]
[JsonSerializable(typeof(AppPostgresView))]
[JsonSerializable(typeof(SqlRequest))]
[JsonSerializable(typeof(SqlEvent))]
sealed partial class AppDatabaseJson : JsonSerializerContext;
