using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>Rebuilds a host's calls to the log of a database or volume.</summary>
sealed class HostedLog(TableTransaction tx, HostRow host)
{
    /// <summary>Hosts leave the rest of <see cref="DatabaseLimits.RowBytesMax"/> to the apps on members.</summary>
    public const long RowBytesMax = DatabaseLimits.RowBytesMax / 4 * 3;

    /// <summary>The refusal does not tell whether the app exists.</summary>
    public static Refusal Fenced() => new(AppLeases.Fenced, "this host has no such role for the app's data");

    /// <summary>A host need not open the log before it writes, and the app is not in its pool until a move ends.
    /// </summary>
    public static void MarkHosted(TableTransaction tx, DatabaseRow database)
    {
        if (!database.WasHosted)
            DatabaseRows.Save(tx, database with { WasHosted = true });
    }

    public (HostRole Role, DatabaseLease Lease) RequirePrimary(DatabaseLease? claimed)
    {
        if (RoleIn(claimed?.App) is not { Primary: not null } role || role.App.Serial != claimed!.Serial)
            throw Fenced();
        AppLeases.Require(tx, role.App.Serial, claimed.Token);
        return (role, new(role.App.Name, role.App.Serial, claimed.Token));
    }

    public HostRole RequireReader(string? app) => RoleIn(app) is { MayReadData: true } role ? role : throw Fenced();

    public Call Open(DatabaseLease lease) => DatabaseCalls.Open(RequirePrimary(lease).Lease);

    public Call Describe(string? app) => DatabaseToolCalls.Describe(RequireReader(app).App.Name);

    public Call Locate(LocateRequest request)
        => DatabaseCalls.Locate(RequireReader(request.App).App.Name, request.Target ?? new());

    public Call Read(LogRequest request) => HostRoles.WithData(tx, host, one => one.Id == request.Id).Any()
        ? DatabaseCalls.Read(request.Id, Math.Clamp(request.After, 0, DatabaseRetention.LastSequence), request.RowsOnly)
        : throw Fenced();

    /// <summary>The snapshot is only compared with the stored ones.</summary>
    public Call ReportDamage(RestorePlan plan)
    {
        if (plan is not { Database.Head: { } seen, Snapshot: { Position: not null, Objects: not null } snapshot })
            throw HostRights.Malformed("report");
        var database = DatabaseRows.Require(tx, RequireReader(plan.Database.App).App.Name);
        var head = database.Head with { Sequence = Math.Min(seen.Sequence, database.Head.Sequence) };
        return DatabaseCalls.ReportDamage(new(new(database.App, plan.Database.Id, head), snapshot, RowBytes: 0));
    }

    public Call SetRead(HistoryRead read)
    {
        var (_, lease) = RequirePrimary(read.Lease);
        return DatabaseToolCalls.SetRead(new(lease.App, HistoryReads.Primary, read.From) { Lease = lease });
    }

    public DatabaseRound AdmitMigration(HostRole role, AppInstance instance, DatabaseRound round)
        => role.Primary?.Id == instance.Id && round.Lease.App == role.App.Name ? Admit(round) : throw Fenced();

    public DatabaseRound Admit(DatabaseRound round)
    {
        var (role, lease) = RequirePrimary(round.Lease);
        if (round.Batch is not { } batch)
            return new(lease, null);
        var database = DatabaseRows.Require(tx, lease.App);
        // The log ignores a repeated batch, and refuses any other that does not follow it.
        if (batch.Position.Sequence != database.Head.Sequence + 1)
            return new(lease, new(batch.Position, 0, [], ChunkObjects.None));
        var (image, uploads) = (batch.Position.Image, new HostUploadBudget(tx, role, database));
        var isFirst = image.Kind != database.Head.Image.Kind;
        if (!uploads.Allows(image) || (image.IsVolume && !role.Primary!.Generation.HasVolume))
            throw HostRights.Malformed("size of data");
        var kind = isFirst ? DatabaseObjects.Snapshot : DatabaseObjects.Batch;
        if (batch.Objects != ChunkObjects.None
            && HostedObjects.UploadOf(batch.Objects.Prefix, database, kind, lease.Token) != batch.Objects.Prefix)
            throw HostRights.Malformed("key");
        if (!isFirst)
            RequireRoom(database);
        uploads.Claim(batch.Objects);
        MarkHosted(tx, database);
        var pagesMax = (batch.Objects.Count + 1L) * DatabaseLimits.ObjectBytesMax / image.PageSize;
        return new(lease, batch with { Pages = (int)Math.Min(batch.Pages, pagesMax) });
    }

    /// <summary>Each history may take half as much as is still free. Those that store no segments therefore end with
    /// equal shares, and the others keep one of the same size.</summary>
    void RequireRoom(DatabaseRow database)
    {
        var own = tx.Rows.BytesUnder(DatabaseRows.BatchPrefix(database.Id));
        if (own > 0 && 2 * own >= RowBytesMax - tx.Rows.BytesUnder(DatabaseRows.AllBatches))
            throw DatabaseLog.TooManyRows();
    }

    HostRole? RoleIn(string? app) => HostRoles.Find(tx, host, AppRows.Find(tx, app ?? ""));
}
