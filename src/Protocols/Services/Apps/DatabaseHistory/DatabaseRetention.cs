using QuilActors.Protocols.Os.Table;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Drops the parts of a history that no restore of the last seven days needs. The newest snapshot and the log
/// after it never expire, so a wrong clock can cost history, but no current data.</summary>
static class DatabaseRetention
{
    public const string Alarm = "app-db-removal";

    const long HistoryMs = 7 * 86_400_000;

    /// <summary>Objects outlive their rows, so that an export or a recovery point that has read the rows can finish.
    /// </summary>
    const long ExpiryDelayMs = 3_600_000;

    /// <summary>Longer than a fenced primary goes on uploading.</summary>
    const long RemovalDelayMs = 30_000;

    const long LastSequence = 1L << 47;

    /// <summary>Whether there is work for a collector, even if no app is left.</summary>
    public static bool HasRows(Rows rows)
        => rows.CountUnder(DatabaseRows.Prefix) + rows.CountUnder(DatabaseDeletions.Prefix) > 0;

    /// <summary>Does one bounded step.</summary>
    /// <returns>Whether it changed anything.</returns>
    public static bool Trim(TableTransaction tx, long id)
    {
        var snapshots = tx.All<SnapshotRow>(DatabaseRows.SnapshotPrefix(id)).Take(2).ToList();
        var expired = UpTo(tx, DatabaseRows.SegmentPrefix(id), snapshots[0]).Take(Alarms.StepRows).ToList();
        expired.ForEach(row => tx.Remove(row.Key));
        // Batch rows belong to the primary, which will still file a segment under their sequence.
        if (snapshots is not [var oldest, var next] || next.Position.Time > tx.Now - HistoryMs
            || UpTo(tx, DatabaseRows.BatchPrefix(id), next).Any())
            return expired.Count > 0;
        Drop(tx, id, oldest, next.Position.Sequence, ExpiryDelayMs);
        BranchHolds.Release(tx, id, next.Position.Sequence);
        return true;
    }

    /// <summary>Without its app, a database stays under that name until a deploy adopts it.</summary>
    /// <returns>Notes for the user; empty if the app has no database.</returns>
    public static string[] OnAppRemoved(TableTransaction tx, string app, bool withData)
    {
        if (DatabaseRows.Find(tx, app) is not { } database)
            return [];
        if (!withData)
            return [$"its database is kept for the next app of this name; `quil app rm {app} --with-data` deletes it"];
        Delete(tx, database);
        return ["its database is deleted"];
    }

    /// <summary>Turns the snapshots of a deleted database into deletions, step by step. Each gets its own, so that a
    /// branch holds up only the part that it shares.</summary>
    public static void OnAlarm(TableTransaction tx, string database)
    {
        var id = TableTransaction.NumberAt(database, 0);
        var snapshots = tx.All<SnapshotRow>(DatabaseRows.SnapshotPrefix(id)).Take(Alarms.StepRows + 1).ToList();
        var ends = snapshots.Skip(1).Select(next => next.Position.Sequence).Append(LastSequence);
        foreach (var (snapshot, end) in snapshots.Zip(ends).Take(Alarms.StepRows))
            Drop(tx, id, snapshot, end, RemovalDelayMs);
        if (snapshots.Count > Alarms.StepRows)
            tx.SetAlarm(tx.Now, Alarm, database);
    }

    static void Delete(TableTransaction tx, DatabaseRow database)
    {
        BranchHolds.Release(tx, database.Id, LastSequence);
        tx.Remove(DatabaseRows.Prefix + database.App);
        tx.Discard(DatabaseRows.SegmentPrefix(database.Id));
        tx.Discard(DatabaseRows.BatchPrefix(database.Id));
        OnAlarm(tx, TableTransaction.Sorted(database.Id));
    }

    static void Drop(TableTransaction tx, long id, SnapshotRow snapshot, long end, long delayMs)
    {
        tx.Remove(DatabaseRows.SnapshotKey(id, snapshot.Position.Sequence));
        DatabaseDeletions.Add(tx, id, snapshot, end, delayMs);
    }

    static IEnumerable<Row> UpTo(TableTransaction tx, string prefix, SnapshotRow snapshot) => tx.Rows.Under(prefix)
        .TakeWhile(row => TableTransaction.NumberAt(row.Key, prefix.Length) <= snapshot.Position.Sequence);
}
