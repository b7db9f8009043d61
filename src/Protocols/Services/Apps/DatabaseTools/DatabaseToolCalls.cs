using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Apps;

/// <param name="Earliest">The first time that can be restored, in milliseconds since 1970.</param>
/// <param name="HasApp">Whether the live version of an app uses it.</param>
sealed record DatabaseSummary(DatabaseRow Database, long Earliest, bool HasApp, HistorySize History = default)
{
    public SnapshotRow? Newest { get; init; }

    /// <summary>Whether the leader lets snapshots share objects.</summary>
    public bool CanShare { get; init; }
}

sealed record BeginSnapshotRequest(DatabaseLease Lease, long Sequence);

/// <param name="Deletion">From <see cref="DatabaseToolCalls.BeginSnapshot"/>.</param>
sealed record CommitSnapshotRequest(DatabaseLease Lease, DatabaseDeletion Deletion, SnapshotRow Snapshot);

sealed record DatabaseSummaryPage(IReadOnlyList<DatabaseSummary> Items, string? Next);

/// <param name="Import">From <see cref="DatabaseToolCalls.BeginImport"/>.</param>
sealed record ReplaceRequest(string App, DatabaseDeletion Import, DatabaseImage Image, ChunkObjects Objects)
{
    /// <summary>If set, the call is refused unless this sequence is still the head.</summary>
    public long? OnlyAt { get; init; }

    /// <summary>Only for <see cref="DatabaseToolCalls.Link"/>.</summary>
    public long? Source { get; init; }

    public SharedContent? Shared { get; init; }

    /// <summary>If set, the content is that from before this upgrade, and the app returns to its image too.</summary>
    public UpgradeMark? Undoes { get; init; }
}

/// <param name="Revision">That of the app once its primary is fenced; null if it has no app.</param>
sealed record DatabaseReplaced(DatabasePosition Head, long? Revision);

/// <param name="Import">From <see cref="DatabaseToolCalls.BeginImport"/>.</param>
sealed record CompactRequest(string App, DatabaseDeletion Import, SnapshotRow Snapshot);

/// <summary>The part of a history that a branch shares.</summary>
/// <param name="Segments">They lead from the plan's snapshot to the head. The last one may go further.</param>
sealed record BranchPoint(RestorePlan Plan, IReadOnlyList<SegmentRow> Segments, DatabasePosition Head);

/// <param name="Build">That of a preview, which gets only the data.</param>
sealed record BranchRequest(string Name, BranchPoint Point, BuildClaim? Build = null)
{
    /// <summary>If set, the branch has only this service, which stays stopped.</summary>
    public string? Service { get; init; }
}

/// <param name="Next">The database at which to go on trimming; null after the last one.</param>
/// <param name="IsInUse">Whether a prune has to wait for a <see cref="HistoryRead"/>.</param>
sealed record DatabaseGarbage(IReadOnlyList<DatabaseDeletion> Deletions, string? Next, bool IsInUse = false);

/// <summary>The operations of <see cref="DatabaseToolService"/>.</summary>
static class DatabaseToolCalls
{
    public const string Service = "app-db-tools";

    /// <summary>Returns a <see cref="DatabaseSummary"/>.</summary>
    public static Call Describe(string app) => Named(nameof(Describe), app);

    /// <summary>Returns a <see cref="DatabaseSummaryPage"/>.</summary>
    public static Call List(string? token) => Named(nameof(List), token);

    /// <summary>Returns the <see cref="DatabaseDeletion"/> that names the keys for a new snapshot.</summary>
    public static Call BeginImport(string app) => Named(nameof(BeginImport), app);

    /// <summary>Gives a name an empty history if it has none, so that it can import another one's content.</summary>
    /// <param name="wasHosted">Whether a host may have written that.</param>
    public static Call Prepare(string app, bool wasHosted)
        => Call.Of(Service, nameof(Prepare), new() { ["Name"] = app, ["WasHosted"] = wasHosted }).Idempotent();

    /// <summary>Like <see cref="BeginImport"/>, for a primary's snapshot.</summary>
    public static Call BeginSnapshot(DatabaseLease lease, long sequence)
        => Of(nameof(BeginSnapshot), new BeginSnapshotRequest(lease, sequence));

    /// <summary>Returns the <see cref="DatabaseRow"/>. It cancels the deletion of the upload.</summary>
    public static Call CommitSnapshot(CommitSnapshotRequest request) => Of(nameof(CommitSnapshot), request);

    public static Call Abandon(DatabaseDeletion import) => Of(nameof(Abandon), import);

    /// <summary>Appends the snapshot, and restarts the app on it. Returns <see cref="DatabaseReplaced"/>.</summary>
    public static Call Replace(ReplaceRequest request) => Of(nameof(Replace), request);

    /// <summary>Like <see cref="Replace"/>, with the content of an earlier sequence.</summary>
    public static Call Link(string app, DatabaseDeletion import, DatabasePosition source, UpgradeMark? undoes = null)
        => Of(nameof(Link), new ReplaceRequest(app, import, source.Image, new(import.Import!, 0, 0))
        { Source = source.Sequence, Undoes = undoes });

    /// <summary>Begins, renews or ends a read.</summary>
    public static Call SetRead(HistoryRead read) => Of(nameof(SetRead), read);

    /// <summary>Creates the database and its app. See <see cref="AppCalls.ReadUpdate"/>.</summary>
    public static Call Branch(string name, BranchPoint point, string? service = null)
        => Of(nameof(Branch), new BranchRequest(name, point) { Service = service }).Idempotent(false);

    /// <summary>Creates only the database, for the preview that is being built.</summary>
    public static Call Seed(BuildClaim build, BranchPoint point)
        => Of(nameof(Seed), new BranchRequest(build.App, point, build));

    /// <summary>See <see cref="DeletedData.BringBack"/>. Returns a <see cref="DatabaseSummary"/>.</summary>
    public static Call Undelete(string app, string? name)
        => Call.Of(Service, nameof(Undelete), new JsonObject { ["Name"] = app, ["As"] = name }.Tidy());

    /// <summary>Adds a snapshot of a position in the log, while the app runs on.</summary>
    public static Call Compact(CompactRequest request) => Of(nameof(Compact), request);

    /// <summary>Drops some of the history before the plan's snapshot. Returns <see cref="DatabaseGarbage"/>.</summary>
    public static Call Prune(RestorePlan plan) => Of(nameof(Prune), plan);

    /// <summary>Trims some histories. Returns <see cref="DatabaseGarbage"/>.</summary>
    /// <param name="after">See <see cref="DatabaseDeletions.Claim"/>.</param>
    public static Call Collect(string? from, long after = 0)
        => Call.Of(Service, nameof(Collect), new() { ["Name"] = from, ["After"] = after }).Idempotent();

    /// <summary>Returns the <see cref="KeptObjects"/> of a claimed deletion's database.</summary>
    public static Call Kept(DatabaseDeletion deletion) => Of(nameof(Kept), deletion);

    public static Call Deleted(DatabaseDeletion deletion) => Of(nameof(Deleted), deletion);

    public static T Read<T>(Answer answer) => DatabaseToolJson.Default.Decode<T>(answer);

    static Call Named(string action, string? name) => Call.Of(Service, action, new() { ["Name"] = name }).Idempotent();

    static Call Of<T>(string action, T input)
        => new Call(Service, action, Call.Root, "", DatabaseToolJson.Default.Encode(input)).Idempotent();
}

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DatabaseSummaryPage))]
[JsonSerializable(typeof(ReplaceRequest))]
[JsonSerializable(typeof(DatabaseReplaced))]
[JsonSerializable(typeof(BranchRequest))]
[JsonSerializable(typeof(DatabaseGarbage))]
[JsonSerializable(typeof(BranchHold))]
[JsonSerializable(typeof(KeptObjects))]
[JsonSerializable(typeof(CompactRequest))]
[JsonSerializable(typeof(HistoryRead))]
[JsonSerializable(typeof(BeginSnapshotRequest))]
[JsonSerializable(typeof(CommitSnapshotRequest))]
sealed partial class DatabaseToolJson : JsonSerializerContext;
