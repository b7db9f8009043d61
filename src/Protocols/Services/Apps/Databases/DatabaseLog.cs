using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service with the logs of apps' databases. <see cref="DatabaseCalls"/> lists its operations.
/// </summary>
static class DatabaseLog
{
    const int SegmentsPerPage = 256;

    static DatabaseJson Json => DatabaseJson.Default;

    public static Answer Run(TableTransaction tx, Call call)
    {
        return new(call.Action switch
        {
            _ when tx.User != Call.Root => throw Refusal.UnknownAction(call.Action),
            nameof(DatabaseCalls.Append) => Json.Encode(Commit(tx, call.Input)),
            nameof(DatabaseCalls.Open) => Json.Encode(Open(tx, Request<DatabaseLease>())),
            nameof(DatabaseCalls.AddSegment) => Json.Encode(AddSegment(tx, Request<SegmentRequest>())),
            nameof(DatabaseCalls.AddSnapshot) => Json.Encode(AddSnapshot(tx, Request<SnapshotRequest>())),
            nameof(DatabaseCalls.Locate) => Json.Encode(Locate(tx, Request<LocateRequest>())),
            nameof(DatabaseCalls.Read) => Json.Encode(Read(tx, Request<LogRequest>())),
            nameof(DatabaseCalls.ReportDamage) => Json.Encode(ReportDamage(tx, Request<RestorePlan>())),
            _ => throw Refusal.UnknownAction(call.Action),
        });

        T Request<T>() => Json.Decode<T>(Input.Parse(call.Input));
    }

    /// <summary>Checks the token of an encoded <see cref="DatabaseRound"/> and appends its batch. The first batch of a
    /// volume becomes a snapshot, so that no restore reads both kinds of chunks. Idempotent.</summary>
    public static DatabaseRow Commit(TableTransaction tx, byte[] round)
    {
        var (lease, batch) = DatabaseRound.Decode(round);
        var database = RequireHeld(tx, lease);
        if (batch is null || batch.Position with { Time = database.Head.Time } == database.Head)
            return database;
        var head = DatabaseRows.Next(tx, database, batch.Position.Image);
        if (batch.Position.Sequence != head.Sequence)
        {
            throw new Refusal(AppLeases.Fenced,
                $"batch {batch.Position.Sequence} does not follow the log, which ends at {database.Head.Sequence}");
        }
        if (head.Image.Kind != database.Head.Image.Kind)
        {
            return batch.BulkMap is [] ? DatabaseRows.Replace(tx, database, head.Image, batch.Objects)
                : throw new Refusal(Refusal.Invalid, "the first batch of a volume cannot have bulk objects");
        }
        RequireRoom(tx, database);
        var row = (batch with { Position = head }).Encode();
        tx.PutBytes(DatabaseRows.BatchKey(database.Id, head.Sequence), row);
        database = database with
        {
            Head = head,
            ReplayCost = database.ReplayCost + batch.ReplayCost,
            LogBytes = database.LogBytes + row.Length + batch.Objects.Bytes,
            LastBulk = batch.BulkMap is [] ? database.LastBulk : head.Sequence,
        };
        DatabaseRows.Save(tx, database);
        return database;
    }

    public static DatabaseRow RequireHeld(TableTransaction tx, DatabaseLease lease)
    {
        AppLeases.Require(tx, lease.Serial, lease.Token);
        return DatabaseRows.Require(tx, lease.App);
    }

    public static Refusal TooManyRows() => new(
        Refusal.OverLimit, "too many recent commits of databases have not reached the object store; see `quil doctor`");

    /// <summary>A database without rows may always add one, so that others cannot block it.</summary>
    static void RequireRoom(TableTransaction tx, DatabaseRow database)
    {
        var own = tx.Rows.BytesUnder(DatabaseRows.BatchPrefix(database.Id));
        if (own >= DatabaseLimits.OwnRowBytesMax
            || (own > 0 && tx.Rows.BytesUnder(DatabaseRows.AllBatches) >= DatabaseLimits.RowBytesMax))
            throw TooManyRows();
    }

    static RestorePlan Open(TableTransaction tx, DatabaseLease lease)
    {
        AppLeases.Require(tx, lease.Serial, lease.Token);
        var database = DatabaseRows.Find(tx, lease.App) ?? DatabaseRows.Create(tx, lease.App);
        DatabaseRows.Save(tx, database with { Token = lease.Token });
        return Locate(tx, new(lease.App, new()));
    }

    public static RestorePlan Locate(TableTransaction tx, LocateRequest request)
    {
        var database = DatabaseRows.Require(tx, request.App);
        var oldest = DatabaseRows.Snapshots(tx, database.Id).First();
        var earliest = oldest.ValidFrom;
        var snapshot = DatabaseRows.SnapshotFor(tx, database.Id, request.Target)
            ?? throw new Refusal(DatabaseCalls.TooEarly, $"the history of '{request.App}' begins at "
                + $"{Labels.Time(earliest.Time)}, with position {earliest.Sequence}; choose a later time");
        var steps = ClockSteps.Of(tx, database.Id).Where(step => step.Sequence > earliest.Sequence).ToList();
        return new(database, snapshot, tx.Rows.BytesUnder(DatabaseRows.BatchPrefix(database.Id)))
        {
            ClockSteps = steps.Count > 0 ? steps : null,
            SharesFrom = oldest.Position.Sequence,
            CopyBytes = CopyBytesOf(tx, database, snapshot),
            Readable = string.Join(' ', DatabaseRows.OriginsOf(tx, database.Id).Prepend(database.Id)
                .Select(DatabaseObjects.PrefixOf)),
        };
    }

    /// <summary>After a manifest, a restore writes only what the log up to the next snapshot has.</summary>
    static long? CopyBytesOf(TableTransaction tx, DatabaseRow database, SnapshotRow snapshot)
    {
        var linked = snapshot.Source is null ? null : DatabaseRows.SnapshotFor(tx, database.Id, new(snapshot.Source));
        var before = linked is null ? null : CopyBytesOf(tx, database, linked);
        if (snapshot.Shared is null && before is null)
            return null;
        var next = tx.Rows
            .Under(DatabaseRows.SnapshotPrefix(database.Id), TableTransaction.Sorted(snapshot.Position.Sequence + 1))
            .Select(tx.Read<SnapshotRow>).FirstOrDefault() ?? database.SnapshotOf(ChunkObjects.None);
        return (before ?? 0) + Math.Clamp(next.ReplayCost - snapshot.ReplayCost, 0, next.Position.Image.Bytes);
    }

    /// <summary>Damage before the newest snapshot endangers the current data only if that shares objects. Those of an
    /// expired snapshot may just have been deleted.</summary>
    static DatabaseRow ReportDamage(TableTransaction tx, RestorePlan plan)
    {
        var database = DatabaseRows.Require(tx, plan.Database.App);
        var newest = DatabaseRows.SnapshotFor(tx, database.Id, new())!;
        var isInherited = newest.InheritsDamage
            && tx.Rows[DatabaseRows.SnapshotKey(database.Id, plan.Snapshot.Position.Sequence)] is not null;
        var upTo = Math.Max(plan.Database.Head.Sequence, newest.Position.Sequence);
        if (database.Id == plan.Database.Id && database.DamagedUpTo is null && (newest == plan.Snapshot || isInherited))
            DatabaseRows.Save(tx, database = database with { DamagedUpTo = upTo });
        return database;
    }

    static LogPage Read(TableTransaction tx, LogRequest request)
    {
        var from = TableTransaction.Sorted(request.After + 1);
        var segments = tx.Rows.Under(DatabaseRows.SegmentPrefix(request.Id), from)
            .Take(request.RowsOnly ? 0 : SegmentsPerPage).Select(tx.Read<SegmentRow>).ToList();
        if (segments.Count > 0)
            return new(segments, []);
        using var batches = new MemoryStream();
        var rows = tx.Rows.Under(DatabaseRows.BatchPrefix(request.Id), from);
        foreach (var row in TableLimits.OnePart(rows, static row => row.Bytes))
            batches.Write(row.Value);
        return new([], batches.ToArray());
    }

    static DatabaseRow AddSegment(TableTransaction tx, SegmentRequest request)
    {
        var (database, segment) = (RequireHeld(tx, request.Lease), request.Segment);
        var rows = tx.Rows.Under(DatabaseRows.BatchPrefix(database.Id))
            .TakeWhile(row => TableTransaction.NumberAt(row.Key, ^12) <= segment.Last).ToList();
        // Otherwise an earlier attempt has replaced some of these rows.
        if (rows.FirstOrDefault()?.Key != DatabaseRows.BatchKey(database.Id, segment.First))
            return database;
        rows.ForEach(row => tx.Remove(row.Key));
        tx.Put(DatabaseRows.SegmentKey(database.Id, segment.Last), segment);
        database = database with { ReplayCost = database.ReplayCost + DatabaseLimits.ObjectCost };
        DatabaseRows.Save(tx, database);
        return database;
    }

    static DatabaseRow AddSnapshot(TableTransaction tx, SnapshotRequest request)
        => DatabaseRows.AddSnapshot(tx, RequireHeld(tx, request.Lease), request.Snapshot);
}
