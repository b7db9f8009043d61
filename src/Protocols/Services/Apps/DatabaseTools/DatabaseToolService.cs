using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service behind <c>quil app db</c> and the collector. <see cref="DatabaseToolCalls"/> lists its
/// operations.</summary>
sealed class DatabaseToolService(TableTransaction tx, Input input)
{
    const int PageSize = 200;

    long? _expiredBytes;

    long ExpiredBytes => _expiredBytes ??= DatabaseDeletions.ExpiredBytes(tx);

    string Name => input.Text(nameof(Name)) ?? "";

    public JsonObject Run(string action) => action switch
    {
        _ when tx.User != Call.Root => throw Refusal.UnknownAction(action),
        nameof(DatabaseToolCalls.Describe) => Reply(SummaryOf(DatabaseRows.Require(tx, Name))),
        nameof(DatabaseToolCalls.List) => Reply(List()),
        nameof(DatabaseToolCalls.BeginImport) => Reply(BeginImport()),
        nameof(DatabaseToolCalls.Prepare) => Prepare(input.Flag("WasHosted")),
        nameof(DatabaseToolCalls.BeginSnapshot) => Reply(BeginSnapshot(Request<BeginSnapshotRequest>())),
        nameof(DatabaseToolCalls.CommitSnapshot) => Reply(CommitSnapshot(Request<CommitSnapshotRequest>())),
        nameof(DatabaseToolCalls.Replace) or nameof(DatabaseToolCalls.Link)
            => Reply(Replace(Request<ReplaceRequest>())),
        nameof(DatabaseToolCalls.Seed) => Seed(Request<BranchRequest>()),
        nameof(DatabaseToolCalls.Branch) => Branch(Request<BranchRequest>()),
        nameof(DatabaseToolCalls.Undelete) => Reply(Undelete(input.Text("As"))),
        nameof(DatabaseToolCalls.Compact) => Reply(Compact(Request<CompactRequest>())),
        nameof(DatabaseToolCalls.Prune) => Reply(Prune(Request<RestorePlan>())),
        nameof(DatabaseToolCalls.Collect) => Reply(new DatabaseGarbage(
            DatabaseDeletions.Claim(tx, input.Number("After", 0, long.MaxValue) ?? 0), Trim())),
        nameof(DatabaseToolCalls.Kept) => Reply(KeptObjects.Of(tx, Request<DatabaseDeletion>().Database)),
        nameof(DatabaseToolCalls.Abandon) => Apply<DatabaseDeletion>(DatabaseDeletions.Abandon),
        nameof(DatabaseToolCalls.Deleted) => Apply<DatabaseDeletion>(DatabaseDeletions.Remove),
        nameof(DatabaseToolCalls.SetRead) => Apply<HistoryRead>(HistoryReads.Set),
        _ => throw Refusal.UnknownAction(action),
    };

    public static Refusal UploadExpired() => new(AppCalls.Conflict, "its upload has expired, and will be repeated");

    static JsonObject Reply<T>(T value) => DatabaseToolJson.Default.ToOutput(value);

    T Request<T>() => DatabaseToolJson.Default.Decode<T>(input);

    JsonObject Apply<T>(Action<TableTransaction, T> change)
    {
        change(tx, Request<T>());
        return [];
    }

    IEnumerable<SnapshotRow> SnapshotsOf(DatabaseRow database) => DatabaseRows.Snapshots(tx, database.Id);

    /// <returns>Null unless the app's live version has a database or a volume.</returns>
    AppManifest? ManifestOf(string name) => AppRows.Find(tx, name) is { } app
        && AppRows.Manifest(tx, app) is { Process.IsStateful: true } manifest ? manifest : null;

    DatabaseSummary SummaryOf(DatabaseRow database)
    {
        var (snapshots, app) = (SnapshotsOf(database).ToList(), ManifestOf(database.App));
        var size = HistorySize.Of(database, snapshots, app).Within(tx.Disks, database, ExpiredBytes, snapshots[^1]);
        return new(database, snapshots[0].ValidFrom.Time, app is not null, size)
        {
            Newest = snapshots[^1],
            CanShare = true,
        };
    }

    DatabaseSummaryPage List()
    {
        var (databases, next) = tx.Page<DatabaseRow>(DatabaseRows.Prefix, Name, PageSize);
        return new(databases.ConvertAll(SummaryOf), next);
    }

    /// <summary>An app that has never started has no database yet.</summary>
    DatabaseDeletion BeginImport()
    {
        if (DatabaseRows.Find(tx, Name) is null && ManifestOf(Name) is not null)
            DatabaseRows.Create(tx, Name);
        return DatabaseDeletions.BeginImport(tx, DatabaseRows.Require(tx, Name).Id);
    }

    JsonObject Prepare(bool wasHosted)
    {
        var database = DatabaseRows.Find(tx, Name) ?? DatabaseRows.Create(tx, Name);
        DatabaseRows.Save(tx, database with { WasHosted = database.WasHosted || wasHosted });
        return [];
    }

    DatabaseSummary Undelete(string? name)
    {
        var mark = DeletedData.BringBack(tx, Name, name).Deleted!;
        AppCopies.AdoptSeed(tx, name ??= mark.App, mark.Seed);
        return SummaryOf(DatabaseRows.Require(tx, name));
    }

    DatabaseDeletion BeginSnapshot(BeginSnapshotRequest request) => DatabaseDeletions.BeginSnapshot(
        tx, DatabaseLog.RequireHeld(tx, request.Lease).Id, request.Sequence, request.Lease.Token);

    DatabaseRow CommitSnapshot(CommitSnapshotRequest request)
    {
        DatabaseLog.RequireHeld(tx, request.Lease);
        var database = Compact(new(request.Lease.App, request.Deletion, request.Snapshot));
        return DatabaseRows.LacksSnapshot(tx, database.Id, request.Snapshot.Position.Sequence)
            ? throw UploadExpired() : database;
    }

    DatabaseReplaced Replace(ReplaceRequest request)
    {
        var database = DatabaseRows.Require(tx, request.App);
        var head = database.Id == request.Import.Database && DatabaseDeletions.TryCancel(tx, request.Import)
            ? Append(database, request)
            : SnapshotsOf(database).FirstOrDefault(earlier => earlier.Objects == request.Objects)?.Position
                ?? throw new Refusal(AppCalls.Conflict, "the upload has expired, and nothing was changed; try again");
        return new(head, AppRows.Find(tx, request.App)?.Revision);
    }

    DatabasePosition Append(DatabaseRow database, ReplaceRequest request)
    {
        if (request.OnlyAt < database.Head.Sequence)
            throw new Refusal(AppCalls.RevisionChanged, "the app has written meanwhile, so nothing was changed");
        if (request.Source is { } source)
            SnapshotLinks.RequireUndo([.. SnapshotsOf(database)], database.Id, source);
        if (AppRows.Find(tx, database.App) is { } app)
            ProcessRollouts.Reload(tx, app);
        // The replaced content keeps a millisecond of its own, so that it can be restored.
        var before = database with { Head = database.Head with { Time = database.Head.Time + 1 } };
        var after = DatabaseRows.Replace(tx, before, request.Image, request.Objects, request.Source, request.Shared);
        if (request.Undoes is { } upgrade)
            new AppRegistry(tx, input).UndoUpgrade(AppRows.Require(tx, database.App), upgrade);
        return after.Head;
    }

    DatabaseRow Compact(CompactRequest request)
    {
        var database = DatabaseRows.Require(tx, request.App);
        if (database.Id == request.Import.Database
            && DatabaseRows.LacksSnapshot(tx, database.Id, request.Snapshot.Position.Sequence)
            && DatabaseDeletions.TryCancel(tx, request.Import))
            return DatabaseRows.AddSnapshot(tx, database, request.Snapshot);
        DatabaseDeletions.Abandon(tx, request.Import);
        return database;
    }

    DatabaseGarbage Prune(RestorePlan plan)
    {
        var (app, id) = (plan.Database.App, plan.Database.Id);
        var database = DatabaseRows.Require(tx, app);
        if (database.Id != id)
            throw new Refusal(AppCalls.Conflict, $"the data of '{app}' was deleted meanwhile");
        var snapshots = SnapshotsOf(database).ToList();
        var firstKept = SnapshotLinks.BaseOf(snapshots, plan.Snapshot.Source) ?? plan.Snapshot;
        var isInUse = HistoryReads.AnyBefore(tx, id, firstKept);
        // What precedes the earliest reader goes at once.
        if ((isInUse ? snapshots.FindLast(one => !HistoryReads.AnyBefore(tx, id, one)) : plan.Snapshot) is { } kept)
        {
            if (DatabaseRetention.Prune(tx, database, kept))
                return new([], Next: app);
            if (DatabaseDeletions.ClaimEarly(tx, id) is [_, ..] deletions)
                return new(deletions, Next: app);
        }
        if (isInUse)
            return new([], Next: app, IsInUse: true);
        DatabaseRetention.AfterPrune(tx, database);
        return new([], Next: null);
    }

    JsonObject Branch(BranchRequest request)
    {
        var (name, origin) = (request.Name, request.Point.Plan.Database.App);
        var source = ManifestOf(origin) ?? throw new Refusal(AppCalls.Conflict,
            $"no app uses the database '{origin}', so there is no code to copy; deploy it with --database");
        if (DatabaseRows.Find(tx, name) is not null && AppRows.Find(tx, name) is null)
        {
            throw new Refusal(AppCalls.Conflict,
                $"a removed app has left the database '{name}'; `quil app rm {name} --with-data` deletes it");
        }
        // Unlike the app's secrets, the settings of its services belong to the version, and match its data.
        var app = AppRows.Require(tx, origin);
        source = VariableList.Of(tx, origin).FillReferences(AppRows.WholeManifest(tx, app), AppSecrets.Of(tx, app));
        var manifest = AppCopies.BranchOf(request.Service is { } only ? WithOnly(source, only) : source, name, tx.Now);
        var deploy = AppCalls.Deploy(
            manifest, options: new() { MustBeNew = true, IsBranch = true, Pool = app.Pool ?? PoolNames.Members });
        // The rollout must see whether the database lies in a volume.
        ShareHistory(name, request.Point);
        return new AppRegistry(tx, Input.Parse(deploy.Input)).Run(deploy.Action);
    }

    static AppManifest WithOnly(AppManifest app, string name)
    {
        var service = app.Process!.Stack?.Find(name) ?? throw Input.Wrong("the service", "one of the app's stack");
        return new()
        {
            Name = app.Name,
            Limits = app.Limits,
            Vars = app.Vars,
            Process = new() { Stack = new([service with { DependsOn = [] }]), IsStrict = app.Process.IsStrict },
        };
    }

    /// <summary>The preview's first deploy adopts the data.</summary>
    JsonObject Seed(BranchRequest request)
    {
        var name = BuildRows.RequireHeld(tx, request.Build!).App;
        if (DatabaseRows.Find(tx, name) is null && AppRows.Find(tx, name) is null)
            ShareHistory(name, request.Point);
        return [];
    }

    void ShareHistory(string name, BranchPoint point)
    {
        var (origin, snapshot, fork) = (point.Plan.Database, point.Plan.Snapshot, point.Head.Sequence);
        var (id, from) = (tx.NextNumber(), snapshot.Position.Sequence);
        if (DatabaseRows.Find(tx, origin.App)?.Id != origin.Id
            || tx.Rows[DatabaseRows.SnapshotKey(origin.Id, from)] is null)
            throw new Refusal(AppCalls.Conflict, "that part of the history has just expired; choose a later time");
        if (AppRows.Find(tx, origin.App) is { } app)
            AppPools.RequireNotMoving(tx, app);
        if (snapshot.Source is not null)
            throw new Refusal(AppCalls.Conflict, "a restore has just been undone; try again");
        tx.Put(DatabaseRows.SnapshotKey(id, from), snapshot);
        foreach (var segment in point.Segments)
        {
            var shared = segment.Last <= fork ? segment : segment with { Last = fork, LastTime = point.Head.Time };
            tx.Put(DatabaseRows.SegmentKey(id, shared.Last), shared);
        }
        foreach (var step in ClockSteps.Of(tx, origin.Id).Where(one => one.Sequence > from && one.Sequence <= fork))
            ClockSteps.Add(tx, id, step);
        var cost = snapshot.ReplayCost + point.Segments.Sum(one => one.Bytes + DatabaseLimits.ObjectCost);
        DatabaseRows.Save(tx, new(name, id, point.Head, ReplayCost: cost)
        {
            LogBytes = snapshot.LogBytes,
            WasHosted = DatabaseRows.Require(tx, origin.App).WasHosted,
        });
        BranchHolds.Add(tx, new(id, origin.Id, from, point.Segments is [.., var last] ? last.Last : from, fork),
            snapshot);
    }

    /// <returns>The database at which to continue.</returns>
    string? Trim()
    {
        foreach (var (index, database) in tx.Rows.Under(DatabaseRows.Prefix, Name).Select(tx.Read<DatabaseRow>).Index())
        {
            if (index == PageSize || DatabaseRetention.Trim(tx, database, ManifestOf(database.App), ExpiredBytes))
                return database.App;
        }
        return null;
    }
}
