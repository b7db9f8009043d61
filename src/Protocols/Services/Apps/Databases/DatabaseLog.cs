using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Os.Table;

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
            _ => throw Refusal.UnknownAction(call.Action),
        });

        T Request<T>() => Json.Decode<T>(Input.Parse(call.Input));
    }

    /// <summary>Checks the token of an encoded <see cref="DatabaseRound"/> and appends its batch. Idempotent.</summary>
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
        RequireRoom(tx, database);
        tx.PutBytes(DatabaseRows.BatchKey(database.Id, head.Sequence), (batch with { Position = head }).Encode());
        database = database with { Head = head, ReplayCost = database.ReplayCost + batch.ReplayCost };
        DatabaseRows.Save(tx, database);
        return database;
    }

    static DatabaseRow RequireHeld(TableTransaction tx, DatabaseLease lease)
    {
        AppLeases.Require(tx, lease.Serial, lease.Token);
        return DatabaseRows.Require(tx, lease.App);
    }

    /// <summary>A database without rows may always add one, so that others cannot block it.</summary>
    static void RequireRoom(TableTransaction tx, DatabaseRow database)
    {
        var own = tx.Rows.BytesUnder(DatabaseRows.BatchPrefix(database.Id));
        if (own >= DatabaseLimits.OwnRowBytesMax
            || (own > 0 && tx.Rows.BytesUnder(DatabaseRows.AllBatches) >= DatabaseLimits.RowBytesMax))
        {
            throw new Refusal(Refusal.OverLimit,
                "too many recent commits of databases have not reached the object store; see `quil doctor`");
        }
    }

    static RestorePlan Open(TableTransaction tx, DatabaseLease lease)
    {
        AppLeases.Require(tx, lease.Serial, lease.Token);
        var database = DatabaseRows.Find(tx, lease.App) ?? DatabaseRows.Create(tx, lease.App);
        DatabaseRows.Save(tx, database with { Token = lease.Token });
        return Locate(tx, new(lease.App, new()));
    }

    static RestorePlan Locate(TableTransaction tx, LocateRequest request)
    {
        var database = DatabaseRows.Require(tx, request.App);
        if (DatabaseRows.SnapshotFor(tx, database.Id, request.Target) is { } snapshot)
            return new(database, snapshot, tx.Rows.BytesUnder(DatabaseRows.BatchPrefix(database.Id)));
        var earliest = tx.All<SnapshotRow>(DatabaseRows.SnapshotPrefix(database.Id)).First().Position.Time;
        throw new Refusal(DatabaseCalls.TooEarly,
            $"the history of '{request.App}' begins at {Labels.Time(earliest)}; choose a later time");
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
    {
        var database = RequireHeld(tx, request.Lease);
        var key = DatabaseRows.SnapshotKey(database.Id, request.Snapshot.Position.Sequence);
        if (tx.Rows[key] is null)
            tx.Put(key, request.Snapshot);
        return database;
    }
}
