using System.Text.Json;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Drops the oldest parts of a history: those that no restore of the last seven days needs, and those over
/// its <see cref="HistorySize.Limit"/>. The newest snapshot and the log after it never expire, so a wrong clock can
/// cost history, but no current data.</summary>
static class DatabaseRetention
{
    public const string Alarm = "app-db-removal";
    public const long LastSequence = 1L << 47;
    public const long HistoryMs = 7 * 86_400_000;

    /// <summary>The row with the end of the <see cref="BeginGrace">grace</see>; 0 until it first applies.</summary>
    const string GraceKey = "history-grace";

    /// <summary>For this long, the size limit spares the state that an import, a restore or an upgrade has replaced.
    /// </summary>
    const long UndoMs = 86_400_000;

    /// <summary>Objects outlive their rows, so that a backup or a recovery point that has read the rows can finish.
    /// </summary>
    const long ExpiryDelayMs = 3_600_000, OverLimitDelayMs = 300_000;

    /// <summary>Longer than a fenced primary goes on uploading.</summary>
    const long RemovalDelayMs = 30_000;

    /// <summary>Whether there is work for a collector, even if no app is left.</summary>
    public static bool HasRows(Rows rows)
        => rows.CountUnder(DatabaseRows.Prefix) + rows.CountUnder(DatabaseDeletions.Prefix) > 0;

    public static IEnumerable<DatabaseRow> PrunedIn(Rows rows) => rows.Under(DatabaseRows.Prefix)
        .Select(static row => JsonSerializer.Deserialize(row.Value!, DatabaseJson.Default.DatabaseRow)!)
        .Where(static database => database.PrunedTo > 0);

    /// <summary>Whether a prune may have deleted objects that the earlier rows name.</summary>
    public static bool WasPrunedBetween(Rows earlier, Rows later)
    {
        return earlier.Under(DatabaseRows.Prefix)
            .Any(row => later[row.Key] is { } now && PrunedTo(now) > PrunedTo(row.Value!));

        static long PrunedTo(byte[] row) => JsonSerializer.Deserialize(row, DatabaseJson.Default.DatabaseRow)!.PrunedTo;
    }

    /// <summary>For a table from below the floor, whose histories may have had no limit. The default one then waits
    /// for seven days, in which the operator can raise it.</summary>
    public static void BeginGrace(TableTransaction tx)
    {
        if (tx.Rows.CountUnder(DatabaseRows.Prefix) > 0)
            tx.Put(GraceKey, 0L);
    }

    /// <summary>Does one bounded step.</summary>
    /// <param name="app">Null if none uses the history, which then does not grow and expires only by age.</param>
    /// <returns>Whether it changed anything.</returns>
    public static bool Trim(TableTransaction tx, DatabaseRow database, AppManifest? app, long expiredBytes)
    {
        if (database.Deleted?.Until <= tx.Now)
        {
            Delete(tx, database);
            return true;
        }
        var (id, snapshots) = (database.Id, DatabaseRows.Snapshots(tx, database.Id).ToList());
        if (RemoveRowsUpTo(tx, id, snapshots[0]))
            return true;
        // Batch rows belong to the primary, which will still file a segment under their sequence. While the newest
        // state is damaged, an older one may be the last that can be restored.
        if (snapshots is not [var oldest, var next, ..] || database.DamagedUpTo is not null
            || snapshots[^1].Shared?.LostFiles is not null || UpTo(tx, DatabaseRows.BatchPrefix(id), next).Any())
            return false;
        if (SnapshotLinks.SuccessorOfOldest(snapshots) is not { } successor
            || HistoryReads.AnyBefore(tx, id, successor))
            return false;
        var own = HistorySize.Of(database, snapshots, app);
        var size = own.Within(tx.Disks, database, expiredBytes, snapshots[^1]);
        var isOverLimit = app is not null && size.Bytes > size.Limit
            && (size.Limit < own.Limit || app.Limits.HistoryBytes is not null || !IsInGrace(tx))
            && !(database.Upgrade?.Sequence < successor.ValidFrom.Sequence && database.Upgrade.Time > tx.Now - UndoMs)
            && snapshots.Take(1..(snapshots.IndexOf(successor) + 1))
                .All(one => !DatabaseDeletions.IsImport(id, one) || IsOlder(tx, id, one, UndoMs));
        if (!IsOlder(tx, id, successor, HistoryMs))
        {
            if (!isOverLimit)
                return false;
            Record(tx, database, size.Limit < own.Limit ? ExpiryCause.Disk : ExpiryCause.Limit);
        }
        Expire(tx, id, oldest, next, isOverLimit ? OverLimitDelayMs : ExpiryDelayMs);
        return true;
    }

    /// <summary>Does one bounded step towards making a snapshot the oldest. Unlike <see cref="Trim"/>, it does not wait
    /// for a segment, which cannot be stored on a full disk.</summary>
    /// <returns>Whether it changed anything.</returns>
    public static bool Prune(TableTransaction tx, DatabaseRow database, SnapshotRow kept)
    {
        var snapshots = DatabaseRows.Snapshots(tx, database.Id).ToList();
        if (SnapshotLinks.SuccessorOfOldest(snapshots) is not { } successor
            || successor.Position.Sequence > kept.Position.Sequence)
            return RemoveRowsUpTo(tx, database.Id, snapshots[0]);
        // The pruner deletes the objects without this delay. The collector does so if the pruner is interrupted.
        Expire(tx, database.Id, snapshots[0], snapshots[1], OverLimitDelayMs);
        DatabaseRows.Save(tx, database with { PrunedTo = snapshots[1].Position.Sequence });
        return true;
    }

    /// <summary>The primary may still be uploading a segment or a snapshot into the range that was pruned. The
    /// operator has now chosen where the history begins.</summary>
    public static void AfterPrune(TableTransaction tx, DatabaseRow database)
    {
        var oldest = DatabaseRows.Snapshots(tx, database.Id).First();
        DatabaseDeletions.AddBefore(tx, database.Id, oldest.Position.Sequence, ExpiryDelayMs);
        Record(tx, database, ExpiryCause.None);
    }

    /// <returns>A warning if a version would leave the database of its name unused.</returns>
    public static string[] OnActivated(TableTransaction tx, AppManifest manifest)
    {
        if (manifest.Process is { IsStateful: true } || DatabaseRows.Find(tx, manifest.Name) is not { } database)
            return [];
        var (kind, where) = (NameOfKind(database), database.Head.Image.IsVolume ? "files" : "/data");
        return
        [
            $"warning: '{manifest.Name}' has a {kind} that this version does not use, so what it writes to {where} is "
                + $"not kept; the {kind} is unchanged, and a deploy with --{kind} attaches it again",
        ];
    }

    /// <summary>Gives a new app the actors' state that was brought back under its name.</summary>
    public static void OnAppCreated(TableTransaction tx, AppRow app)
    {
        if (DatabaseRows.Find(tx, app.Name) is not { Actors: { } kept } database)
            return;
        if (tx.User != Call.Root)
            throw new Refusal(AppCalls.Conflict, $"a removed app has left data under the name '{app.Name}'");
        ActorRows.Adopt(tx, app, kept);
        if (database.HasOnlyActors())
            Delete(tx, database with { Actors = null });
        else
            DatabaseRows.Save(tx, database with { Actors = null });
    }

    /// <summary>Without its app, a database stays under that name until a deploy adopts it.</summary>
    /// <param name="seed">See <see cref="DeletionMark.Seed"/>.</param>
    /// <returns>Notes for the user; empty if the app has no database.</returns>
    public static string[] OnAppRemoved(TableTransaction tx, string app, DataFate fate, string? seed = null)
    {
        var earlier = fate == DataFate.Purged ? DeletedData.Of(tx, app) : [];
        earlier.ForEach(one => Delete(tx, one));
        string[] notes = earlier is [] ? [] : ["the data that was deleted earlier under this name is purged"];
        if (DatabaseRows.Find(tx, app) is not { } database)
            return notes;
        var kind = database.HasOnlyActors() ? "actors' state" : NameOfKind(database);
        if (fate == DataFate.Kept)
        {
            var flags = database.HasOnlyActors() ? "--adopt-data" : $"--{kind} and --adopt-data";
            return
            [
                $"its {kind} is kept for the next app of this name that is deployed with {flags}; "
                    + $"`quil app rm {app} --with-data` deletes it",
            ];
        }
        // A leader of the previous level would drop the mark, and keep the data for ever.
        if (fate == DataFate.Deleted && tx.Level >= ChainLevel.Defaults)
            return [$"its {kind} is deleted; {DeletedData.Advice(DeletedData.Add(tx, database, seed))}"];
        Delete(tx, database);
        return [$"its {kind} is deleted for good", .. notes];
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

    static void Record(TableTransaction tx, DatabaseRow database, ExpiryCause cause)
    {
        if (database.ExpiredBy != cause)
            DatabaseRows.Save(tx, database with { ExpiredBy = cause });
    }

    static string NameOfKind(DatabaseRow database) => database.Head.Image.IsVolume ? "volume" : "database";

    static void Delete(TableTransaction tx, DatabaseRow database)
    {
        if (database.Actors is { } actors)
            ActorRows.Discard(tx, actors);
        BranchHolds.Release(tx, database.Id, LastSequence);
        tx.Remove(DatabaseRows.Prefix + database.App);
        tx.Remove(DatabaseRows.UploadsKey(database.Id));
        tx.Discard(DatabaseRows.SegmentPrefix(database.Id));
        tx.Discard(DatabaseRows.BatchPrefix(database.Id));
        tx.Discard(ClockSteps.PrefixOf(database.Id));
        tx.Discard(HistoryReads.PrefixOf(database.Id));
        OnAlarm(tx, TableTransaction.Sorted(database.Id));
    }

    static bool IsInGrace(TableTransaction tx)
    {
        if (tx[GraceKey] is not null && tx.Get<long>(GraceKey) == 0)
            tx.Put(GraceKey, tx.Now + HistoryMs);
        return tx.Now < tx.Get<long>(GraceKey);
    }

    /// <summary>A snapshot that was dated by a clock that is behind is as young as the positions before it.</summary>
    static bool IsOlder(TableTransaction tx, long id, SnapshotRow snapshot, long ageMs) => ClockSteps.Of(tx, id)
        .Where(step => step.Sequence <= snapshot.Position.Sequence && step.From <= tx.Now)
        .Select(static step => step.From).Append(snapshot.ValidFrom.Time).Max() <= tx.Now - ageMs;

    static bool RemoveRowsUpTo(TableTransaction tx, long id, SnapshotRow oldest)
    {
        string[] prefixes = [DatabaseRows.SegmentPrefix(id), DatabaseRows.BatchPrefix(id), ClockSteps.PrefixOf(id)];
        var expired = prefixes.SelectMany(prefix => UpTo(tx, prefix, oldest)).Take(Alarms.StepRows).ToList();
        expired.ForEach(row => tx.Remove(row.Key));
        return expired.Count > 0;
    }

    static void Expire(TableTransaction tx, long id, SnapshotRow oldest, SnapshotRow next, long delayMs)
    {
        Invariant.Require(oldest.Position.Sequence < next.Position.Sequence && !HistoryReads.AnyBefore(tx, id, next),
            "neither the newest snapshot nor the base of a reader expires");
        var bytes = oldest.OwnBytes + oldest.EarlierBytes + Math.Max(0, next.LogBytes - oldest.LogBytes);
        Drop(tx, id, oldest, next.Position.Sequence, delayMs, Math.Max(0, bytes - next.EarlierBytes));
        if (!DatabaseRows.Snapshots(tx, id).Any(static one => one.Shared?.UsesOrigin == true))
            BranchHolds.Release(tx, id, next.Position.Sequence);
    }

    static void Drop(TableTransaction tx, long id, SnapshotRow snapshot, long end, long delayMs, long bytes = 0)
    {
        tx.Remove(DatabaseRows.SnapshotKey(id, snapshot.Position.Sequence));
        DatabaseDeletions.Add(tx, id, snapshot, end, delayMs, bytes);
    }

    static IEnumerable<Row> UpTo(TableTransaction tx, string prefix, SnapshotRow snapshot) => tx.Rows.Under(prefix)
        .TakeWhile(row => TableTransaction.NumberAt(row.Key, prefix.Length) <= snapshot.Position.Sequence);
}
