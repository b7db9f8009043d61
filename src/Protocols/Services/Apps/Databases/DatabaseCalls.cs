using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The right to write an app's database; see <see cref="AppLeases"/>.</summary>
sealed record DatabaseLease(string App, long Serial, long Token);

/// <summary>The last position within both bounds. Without bounds it is the newest one.</summary>
sealed record RestoreTarget(long? Sequence = null, long? Time = null)
{
    /// <summary>The time does not bound positions before this sequence, which another clock has dated.</summary>
    public long Since { get; init; }

    public bool Includes(DatabasePosition position)
        => !(position.Sequence > Sequence || (position.Sequence >= Since && position.Time > Time));
}

/// <summary>Where a restore begins.</summary>
/// <param name="RowBytes">The size of the batches that are in no segment yet.</param>
sealed record RestorePlan(DatabaseRow Database, SnapshotRow Snapshot, long RowBytes)
{
    /// <summary>Those of the whole history; null if there are none.</summary>
    public IReadOnlyList<ClockStep>? ClockSteps { get; init; }

    /// <summary>The sequence of the oldest snapshot; null if the leader does not let snapshots share objects.
    /// </summary>
    public long? SharesFrom { get; init; }

    /// <summary>An estimate of the disk space that a restore takes; null if it needs all content.</summary>
    public long? CopyBytes { get; init; }

    /// <summary>The prefixes of this history and of those that it holds, with spaces between them.</summary>
    public string? Readable { get; init; }

    /// <summary>Whether a working copy may have content that the history has lost.</summary>
    public bool HasDamage => Database.DamagedUpTo is not null || Snapshot.Shared?.LostFiles is not null;

    /// <summary>Whether a manifest or a list may name this object. Whoever wrote those need not have been honest.
    /// </summary>
    public bool MayRead(string key)
        => Readable?.Split(' ').Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)) ?? true;
}

/// <summary>The next part of a log: segments if there are any, otherwise concatenated batch rows.</summary>
sealed record LogPage(IReadOnlyList<SegmentRow> Segments, byte[] Batches);

sealed record LocateRequest(string App, RestoreTarget Target);

sealed record LogRequest(long Id, long After, bool RowsOnly);

sealed record SegmentRequest(DatabaseLease Lease, SegmentRow Segment);

sealed record SnapshotRequest(DatabaseLease Lease, SnapshotRow Snapshot);

/// <summary>One replication round. It is binary, since every response of an app waits for one.</summary>
/// <param name="Batch">Null if nothing changed. Its time is set by the leader.</param>
sealed record DatabaseRound(DatabaseLease Lease, PageBatch? Batch)
{
    public static DatabaseRound Decode(ReadOnlySpan<byte> bytes) => Fields.Split(bytes, static (ref CanonicalReader r)
        => new DatabaseRound(new(r.Text(r.Remaining), r.I64(), r.I64()), r.Flag() ? PageBatch.Read(ref r) : null));

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.Text(Lease.App);
        writer.I64(Lease.Serial);
        writer.I64(Lease.Token);
        writer.Flag(Batch is not null);
        Batch?.Write(writer);
    });
}

/// <summary>The operations of <see cref="DatabaseLog"/>. All may be repeated, which their callers do.</summary>
static class DatabaseCalls
{
    public const string Service = "app-db";

    /// <summary>The error code for a target before the oldest snapshot.</summary>
    public const string TooEarly = "TooEarly";

    /// <summary>Creates the database if there is none. Returns a <see cref="RestorePlan"/>.</summary>
    public static Call Open(DatabaseLease lease) => Of(nameof(Open), lease);

    /// <summary>Checks the token and appends the batch, if any. Returns the <see cref="DatabaseRow"/>.</summary>
    public static Call Append(DatabaseRound round) => new(Service, nameof(Append), Call.Root, "", round.Encode());

    /// <summary>Replaces the oldest batch rows. Returns the <see cref="DatabaseRow"/>.</summary>
    public static Call AddSegment(DatabaseLease lease, SegmentRow segment)
        => Of(nameof(AddSegment), new SegmentRequest(lease, segment));

    /// <summary>Returns the <see cref="DatabaseRow"/>.</summary>
    public static Call AddSnapshot(DatabaseLease lease, SnapshotRow snapshot)
        => Of(nameof(AddSnapshot), new SnapshotRequest(lease, snapshot));

    /// <summary>Returns a <see cref="RestorePlan"/>.</summary>
    public static Call Locate(string app, RestoreTarget target) => Of(nameof(Locate), new LocateRequest(app, target));

    /// <summary>Records that a restore by this plan has met damage. Returns the <see cref="DatabaseRow"/>.</summary>
    public static Call ReportDamage(RestorePlan plan) => Of(nameof(ReportDamage), plan);

    /// <summary>Returns a <see cref="LogPage"/>.</summary>
    public static Call Read(long id, long after, bool rowsOnly = false)
        => Of(nameof(Read), new LogRequest(id, after, rowsOnly));

    static Call Of<T>(string action, T input)
        => new(Service, action, Call.Root, "", DatabaseJson.Default.Encode(input));
}

/// <summary>The rows and calls of databases. Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(RestorePlan))]
[JsonSerializable(typeof(LogPage))]
[JsonSerializable(typeof(LocateRequest))]
[JsonSerializable(typeof(LogRequest))]
[JsonSerializable(typeof(SegmentRequest))]
[JsonSerializable(typeof(SnapshotRequest))]
sealed partial class DatabaseJson : JsonSerializerContext;
