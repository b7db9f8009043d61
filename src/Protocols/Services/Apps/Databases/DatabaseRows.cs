namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a log replicates. A history can change from the first to the second, but not back.</summary>
enum ImageKind { Database, Volume }

/// <summary>Identifies the content of a database file, or of a volume, whose pages are its blocks. The default value is
/// an empty file.</summary>
/// <param name="Checksum">See <see cref="PageHashes"/>.</param>
/// <param name="Files">The number of names in a volume.</param>
readonly record struct DatabaseImage(
    int PageSize, int PageCount, ulong Checksum, ImageKind Kind = ImageKind.Database, long Files = 0)
{
    public bool IsVolume => Kind == ImageKind.Volume;

    public long Bytes => (long)PageSize * PageCount;
}

/// <summary>A point in a database's history.</summary>
/// <param name="Time">The agreed time in milliseconds since 1970. It falls only at a <see cref="ClockStep"/>.</param>
sealed record DatabasePosition(long Sequence, long Time, DatabaseImage Image);

/// <summary>Numbered objects, each with one <see cref="PageChunk"/>.</summary>
/// <param name="Bytes">Their size as stored.</param>
sealed record ChunkObjects(string Prefix, int Count, long Bytes)
{
    public static ChunkObjects None { get; } = new("", 0, 0);

    public IEnumerable<string> Keys() => Enumerable.Range(0, Count).Select(KeyOf);

    public string KeyOf(int index) => $"{Prefix}{index:x4}";
}

/// <summary>Why a part of a history has expired before it was seven days old.</summary>
enum ExpiryCause { None, Limit, Disk }

/// <param name="Id">Never used for another database.</param>
/// <param name="Token">The fencing token of the last primary.</param>
/// <param name="ReplayCost">The work to replay the whole log, in bytes.</param>
sealed record DatabaseRow(string App, long Id, DatabasePosition Head, long Token = 0, long ReplayCost = 0)
{
    /// <summary>The stored size of all batches that were ever appended, except any from before the row had this
    /// count.</summary>
    public long LogBytes { get; init; }

    /// <summary>The sequence of the last batch with bulk objects, which its primary reads back.</summary>
    public long LastBulk { get; init; }

    /// <summary>If set, the head cannot be restored until there is a snapshot after this sequence.</summary>
    public long? DamagedUpTo { get; init; }

    /// <summary>The sequence before which a prune has last deleted the history.</summary>
    public long PrunedTo { get; init; }

    /// <summary>The cause of the last early expiry since the last prune. A row without one causes no warning.
    /// </summary>
    public ExpiryCause ExpiredBy { get; init; }

    /// <summary>Whether a host may have written any of it. Members then parse its content only in a sandbox.</summary>
    public bool WasHosted { get; init; }

    /// <summary>Set while it waits for its deletion. <see cref="App"/> is then a name that no app can have.</summary>
    public DeletionMark? Deleted { get; init; }

    /// <summary>Null unless its app has upgraded PostgreSQL.</summary>
    public UpgradeMark? Upgrade { get; init; }

    /// <summary>Null unless a removed app has left the state of its actors. The history may then be empty.</summary>
    public KeptActors? Actors { get; init; }

    public bool HasOnlyActors() => Actors is not null && Head.Sequence == 0;

    public SnapshotRow SnapshotOf(ChunkObjects objects) => new(Head, objects, ReplayCost) { LogBytes = LogBytes };
}

/// <param name="App">The app that had the data.</param>
/// <param name="Until">Until then it can be brought back, in milliseconds since 1970.</param>
/// <param name="Seed">That of the app's builds, whose generated passwords protect the data; null for none.</param>
sealed record DeletionMark(string App, long Until, string? Seed);

/// <summary>The rows of actors that no app has.</summary>
/// <param name="Origin">The serial of the app under which they lie.</param>
/// <param name="Bytes">Their memory, which still counts towards the limit of all apps.</param>
sealed record KeptActors(long Origin, long Bytes);

/// <summary>What the undo of an upgrade returns to.</summary>
/// <param name="Sequence">The last position with the old data.</param>
/// <param name="Time">That of the upgrade, in milliseconds since 1970.</param>
/// <param name="ManifestId">That of the version with the old image.</param>
sealed record UpgradeMark(string Service, long Sequence, long Time, long ManifestId);

/// <summary>A whole database. One without a batch of its sequence replaces the content, as an import does.</summary>
/// <param name="ReplayCost">That of the database at this position.</param>
sealed record SnapshotRow(DatabasePosition Position, ChunkObjects Objects, long ReplayCost = 0)
{
    /// <summary>That of the database at this position.</summary>
    public long LogBytes { get; init; }

    /// <summary>Set for a fuzzy snapshot, which was copied while the batches up to this one were written.</summary>
    public DatabasePosition? End { get; init; }

    /// <summary>Set for a link, which has no objects: its content is that of this earlier sequence.</summary>
    public long? Source { get; init; }

    /// <summary>When a snapshot of an earlier position was committed; 0 if that is not recorded, and it then
    /// counts as being as old as its last write.</summary>
    public long StoredAt { get; init; }

    /// <summary>Set if its objects are a manifest. Otherwise they have all its content.</summary>
    public SharedContent? Shared { get; init; }

    /// <summary>The first position that can be restored from it.</summary>
    public DatabasePosition ValidFrom => End ?? Position;

    /// <summary>Whether it names earlier objects without having read them, and so has any damage that they have.
    /// </summary>
    public bool InheritsDamage => Shared is { Base: not null, IsRepair: false };

    /// <summary>The stored size of what was uploaded for it.</summary>
    public long OwnBytes => Objects.Bytes + (Shared is null ? 0 : Shared.NewBytes + Shared.List.Bytes);

    /// <summary>The stored size of the earlier objects that it names.</summary>
    public long EarlierBytes => Shared?.EarlierBytes ?? 0;

    /// <summary>An estimate of what the app changes between two snapshots; null if each has all content.</summary>
    public long? WorkingBytes => Shared is null ? null : End is null ? Objects.Bytes : OwnBytes;

    /// <summary>Null for the first snapshot of a branch, which lists only objects of its origin.</summary>
    public ChunkObjects? ListIn(long id) => DatabaseObjects.IsOf(id, Objects.Prefix) ? Shared?.List : null;
}

/// <summary>An object with batches. Only those from <paramref name="First"/> to <paramref name="Last"/> count, so a
/// branch can share the beginning of a segment.</summary>
/// <param name="Origin">The id of the database that wrote it, and the objects of its large batches.</param>
sealed record SegmentRow(string Key, long Origin, long First, long Last, long LastTime, long Bytes);

/// <summary>The rows of databases. A history consists of snapshots, and of batches: the older ones in segments, the
/// newest in rows. Keys end with the last sequence that their row covers.</summary>
static class DatabaseRows
{
    public const string Prefix = "app-db/", AllBatches = "app-db-batch/";
    public const string AllSnapshots = "app-db-snapshot/", AllSegments = "app-db-segment/";

    /// <summary>An error code.</summary>
    public const string NoSuchDatabase = "NoSuchDatabase";

    public static DatabaseRow? Find(TableTransaction tx, string app) => tx.Get<DatabaseRow>(Prefix + app);

    public static DatabaseRow Require(TableTransaction tx, string app) => Find(tx, app)
        ?? throw new Refusal(NoSuchDatabase, $"the app '{app}' has no database; deploy it with --database");

    public static void Save(TableTransaction tx, DatabaseRow database) => tx.Put(Prefix + database.App, database);

    /// <summary>Begins a history with the snapshot of an empty file.</summary>
    public static DatabaseRow Create(TableTransaction tx, string app)
    {
        var database = new DatabaseRow(app, tx.NextNumber(), new(0, tx.Now, default));
        tx.Put(SnapshotKey(database.Id, 0), new SnapshotRow(database.Head, ChunkObjects.None));
        Save(tx, database);
        return database;
    }

    /// <summary>Gives a database new content and keeps its history. The caller must revoke the lease.</summary>
    public static DatabaseRow Replace(
        TableTransaction tx, DatabaseRow database, DatabaseImage image, ChunkObjects objects, long? source = null,
        SharedContent? shared = null)
    {
        RequireBase(tx, database.Id, shared);
        if (!image.IsVolume && database.Head.Image.IsVolume)
            throw new Refusal(Refusal.Invalid, $"the database of '{database.App}' is now in its volume; try again");
        var head = Next(tx, database, image);
        var inheritsDamage = shared is { Base: not null, IsRepair: false } && database.DamagedUpTo is not null;
        database = database with { Head = head, DamagedUpTo = inheritsDamage ? head.Sequence : null };
        tx.Put(SnapshotKey(database.Id, database.Head.Sequence),
            database.SnapshotOf(objects) with { Source = source, Shared = shared });
        Save(tx, database);
        return database;
    }

    /// <summary>False if the position has a snapshot other than a link, or has been pruned.</summary>
    public static bool LacksSnapshot(TableTransaction tx, long id, long sequence)
        => tx.Get<SnapshotRow>(SnapshotKey(id, sequence)) is not { Source: null }
            && sequence > Snapshots(tx, id).First().Position.Sequence;

    /// <summary>Adds a snapshot of a position that is in the log, if it lacks one.</summary>
    public static DatabaseRow AddSnapshot(TableTransaction tx, DatabaseRow database, SnapshotRow snapshot)
    {
        var sequence = snapshot.Position.Sequence;
        if (!LacksSnapshot(tx, database.Id, sequence))
            return database;
        RequireBase(tx, database.Id, snapshot.Shared);
        tx.Put(SnapshotKey(database.Id, sequence), snapshot with { StoredAt = tx.Now });
        if (sequence > database.DamagedUpTo)
            Save(tx, database = database with { DamagedUpTo = snapshot.InheritsDamage ? sequence : null });
        return database;
    }

    /// <summary>An estimate of the disk space without which a member cannot run an app.</summary>
    public static long WorkingBytesOf(TableTransaction tx, string app) => Find(tx, app) is not { } database ? 0
        : Math.Min(database.Head.Image.Bytes, SnapshotFor(tx, database.Id, new())?.WorkingBytes ?? long.MaxValue);

    public static DatabasePosition Next(TableTransaction tx, DatabaseRow database, DatabaseImage image)
        => new(database.Head.Sequence + 1, ClockSteps.NextTime(tx, database), image);

    /// <summary>Oldest first. A database always has one.</summary>
    public static IEnumerable<SnapshotRow> Snapshots(TableTransaction tx, long id)
        => DecodedRows.All<SnapshotRow>(tx, SnapshotPrefix(id));

    /// <summary>The newest snapshot at or before the target; null if the history does not reach back so far.</summary>
    public static SnapshotRow? SnapshotFor(TableTransaction tx, long id, RestoreTarget target)
        => tx.Rows.Under(SnapshotPrefix(id)).Reverse().Select(row => DecodedRows.Read<SnapshotRow>(tx, row))
            .FirstOrDefault(snapshot => target.Includes(snapshot.ValidFrom));

    /// <summary>The databases whose objects a branch holds.</summary>
    public static IEnumerable<long> OriginsOf(TableTransaction tx, long branch)
        => tx.Rows.Under(HoldsPrefix(branch)).Select(static row => TableTransaction.NumberAt(row.Key, ^12));

    public static string HoldsPrefix(long branch) => $"app-db-holds/{TableTransaction.Sorted(branch)}/";

    public static string BatchPrefix(long id) => $"{AllBatches}{TableTransaction.Sorted(id)}/";

    public static string SegmentPrefix(long id) => $"{AllSegments}{TableTransaction.Sorted(id)}/";

    public static string SnapshotPrefix(long id) => $"{AllSnapshots}{TableTransaction.Sorted(id)}/";

    /// <summary>The row that counts what hosts have uploaded.</summary>
    public static string UploadsKey(long id) => $"app-db-uploads/{TableTransaction.Sorted(id)}";

    public static string BatchKey(long id, long sequence) => BatchPrefix(id) + TableTransaction.Sorted(sequence);

    public static string SegmentKey(long id, long last) => SegmentPrefix(id) + TableTransaction.Sorted(last);

    public static string SnapshotKey(long id, long sequence) => SnapshotPrefix(id) + TableTransaction.Sorted(sequence);

    /// <summary>Once the base has expired, a collector may be deleting objects that the new snapshot names.</summary>
    static void RequireBase(TableTransaction tx, long id, SharedContent? shared)
    {
        if (shared?.Base is { } sequence && tx.Rows[SnapshotKey(id, sequence)] is null)
            throw new Refusal(AppCalls.Conflict, "the history that it builds on has just expired; try again");
    }
}
