using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>Admits the snapshots of a host. Each begins as a draft: the record that deletes its keys unless it is
/// committed. A host names its draft by number, and every prefix comes from that record.</summary>
sealed class HostedSnapshots(TableTransaction tx, HostRow host)
{
    /// <summary>For each history. The collector removes the abandoned ones.</summary>
    public const int DraftsMax = 32;

    public const int SnapshotsMax = 4_096, ListChunksMax = 256;

    /// <summary>The rows of a history's snapshots and deletions. An honest snapshot has less than 1 KiB.</summary>
    public const int OwnRowBytesMax = 4 << 20;

    /// <summary>The same rows of all histories.</summary>
    public const int RowBytesMax = 96 << 20;

    /// <summary>What a history may have however large the others are.</summary>
    const int OwnRowBytesMin = 32 << 10;

    /// <summary>Tells the draft of a standby from that of a user's import.</summary>
    const string RepairLabel = "host-";

    readonly HostedLog _log = new(tx, host);

    /// <summary>Whether a host with this role may add objects to a draft, or end it.</summary>
    public static bool IsOpenTo(HostRole role, DatabaseRow database, DatabaseDeletion record)
        => record is { From: 0, To: 0, IsClaimed: false, Import: { } prefix }
            && ((role.MayUploadSnapshot && prefix.StartsWith(SnapshotsOf(database), StringComparison.Ordinal))
                || (role.IsStandby && prefix.StartsWith(RepairsOf(database), StringComparison.Ordinal)));

    public Call Begin(BeginSnapshotRequest request)
    {
        var (_, lease) = _log.RequirePrimary(request.Lease);
        var database = DatabaseRows.Require(tx, lease.App);
        if (request.Sequence < 0 || request.Sequence > database.Head.Sequence)
            throw HostRights.Malformed("position");
        RequireRoom(database, SnapshotsOf(database));
        return DatabaseToolCalls.BeginSnapshot(lease, request.Sequence);
    }

    /// <summary>A standby stores a snapshot only if the primary has lost files.</summary>
    public Answer BeginRepair(string? app)
    {
        var database = DatabaseRows.Require(tx, RequireStandby(app).App.Name);
        if (DatabaseRows.SnapshotFor(tx, database.Id, new())!.Shared?.LostFiles is null)
            throw new Refusal(AppCalls.Conflict, "the history has no lost files any more");
        RequireRoom(database, RepairsOf(database));
        return Reply(DatabaseDeletions.BeginImport(tx, database.Id, RepairLabel));
    }

    public Answer Commit(CommitSnapshotRequest request)
    {
        var (role, lease) = _log.RequirePrimary(request.Lease);
        var (database, sequence) = (DatabaseRows.Require(tx, lease.App), SequenceOf(request.Snapshot));
        var prefix = $"{SnapshotsOf(database)}{TableTransaction.Sorted(sequence)}/";
        if (Find(role, database, request.Deletion, prefix) is { } draft)
            return Respond(DatabaseToolCalls.CommitSnapshot(new(lease, draft, Rebuild(role, draft, request.Snapshot))));
        return DatabaseRows.LacksSnapshot(tx, database.Id, sequence)
            ? throw DatabaseToolService.UploadExpired() : Reply(database);
    }

    public Answer Repair(CompactRequest request)
    {
        var role = RequireStandby(request.App);
        var database = DatabaseRows.Require(tx, role.App.Name);
        return Find(role, database, request.Import, RepairsOf(database)) is not { } draft ? Reply(database)
            : Respond(DatabaseToolCalls.Compact(new(database.App, draft, Rebuild(role, draft, request.Snapshot))));
    }

    public Answer Abandon(DatabaseDeletion named)
    {
        foreach (var (role, database) in HostRoles.WithData(tx, host, one => one.Id == named.Database).Take(1))
        {
            if (Find(role, database, named, "") is { } draft)
                DatabaseDeletions.Abandon(tx, draft);
            return Answer.Of([]);
        }
        throw HostedLog.Fenced();
    }

    static string SnapshotsOf(DatabaseRow database)
        => $"{DatabaseObjects.PrefixOf(database.Id)}{DatabaseObjects.Snapshot}/";

    static string RepairsOf(DatabaseRow database) => DatabaseDeletions.ImportPrefix(database.Id) + RepairLabel;

    static long SequenceOf(SnapshotRow? claimed)
        => claimed?.Position?.Sequence ?? throw HostRights.Malformed("snapshot");

    static Answer Reply<T>(T value) => new(DatabaseToolJson.Default.Encode(value));

    Answer Respond(Call rebuilt) => HostRights.RunRebuilt(tx, host, rebuilt);

    HostRole RequireStandby(string? app)
        => _log.RequireReader(app) is { IsStandby: true } role ? role : throw HostedLog.Fenced();

    DatabaseDeletion? Find(HostRole role, DatabaseRow database, DatabaseDeletion? named, string prefix)
        => named is not null && DatabaseDeletions.Find(tx, named) is { } record && IsOpenTo(role, database, record)
            && record.Import!.StartsWith(prefix, StringComparison.Ordinal) ? record : null;

    void RequireRoom(DatabaseRow database, string drafts)
    {
        var count = DatabaseDeletions.All(tx).Count(one => one is { To: 0, Import: { } prefix }
            && prefix.StartsWith(drafts, StringComparison.Ordinal)
            && !prefix.EndsWith(SharedContent.ListFolder, StringComparison.Ordinal));
        if (count >= DraftsMax)
            throw new Refusal(Refusal.OverLimit, "its failed uploads have not been deleted yet; see `quil doctor`");
        if (tx.Rows.CountUnder(DatabaseRows.SnapshotPrefix(database.Id)) >= SnapshotsMax)
            throw new Refusal(Refusal.OverLimit, $"the history has {SnapshotsMax} snapshots; lower limits.history");
        RequireRows(database, mayRepair: true);
    }

    /// <summary>A history may take half of what is still free. Nothing expires while it is damaged, so the snapshot
    /// that ends the damage has a quarter more.</summary>
    void RequireRows(DatabaseRow database, bool mayRepair)
    {
        var isRepair = mayRepair && (database.DamagedUpTo is not null
            || DatabaseRows.SnapshotFor(tx, database.Id, new())!.Shared?.LostFiles is not null);
        var own = tx.Rows.BytesUnder(DatabaseRows.SnapshotPrefix(database.Id)) + tx.Rows.Under(DatabaseDeletions.Prefix)
            .Where(row => DecodedRows.Read<DatabaseDeletion>(tx, row).Database == database.Id)
            .Sum(static row => (long)row.Value!.Length);
        var all = tx.Rows.BytesUnder(DatabaseRows.AllSnapshots) + tx.Rows.BytesUnder(DatabaseDeletions.Prefix);
        var quarters = isRepair ? 5 : 4;
        if (own >= Math.Clamp(((RowBytesMax / 4 * quarters) - all) / 2,
            OwnRowBytesMin / 4 * quarters, OwnRowBytesMax / 4 * quarters))
        {
            throw new Refusal(Refusal.OverLimit,
                "the history has too many snapshots for the service table; lower limits.history");
        }
    }

    SnapshotRow Rebuild(HostRole role, DatabaseDeletion draft, SnapshotRow? claimed)
    {
        var database = DatabaseRows.Require(tx, role.App.Name);
        var uploads = new HostUploadBudget(tx, role, database);
        // After a step of the clock, an earlier position has a later time than the head.
        var latest = ClockSteps.Of(tx, database.Id).Select(static one => one.From).Append(database.Head.Time).Max();
        if (claimed is not { Objects: not null, Position: { } position } || !IsInLog(position, 0)
            || (claimed.End is { } end && !IsInLog(end, position.Sequence)))
            throw HostRights.Malformed("snapshot");
        RequireRows(database, mayRepair: claimed.Shared?.LostFiles is null);
        var objects = new ChunkObjects(draft.Import!, claimed.Objects.Count, claimed.Objects.Bytes);
        uploads.Claim(objects);
        HostedLog.MarkHosted(tx, database);
        return Fit(database, new(position, objects, Math.Clamp(claimed.ReplayCost, 0, database.ReplayCost))
        {
            LogBytes = claimed.LogBytes,
            End = claimed.End,
            Shared = claimed.Shared is { } shared ? Rebuild(shared, position, draft, uploads) : null,
        });

        bool IsInLog(DatabasePosition at, long first) => at.Sequence >= first && at.Sequence <= database.Head.Sequence
            && at.Time >= 0 && at.Time <= latest && at.Image.Kind == database.Head.Image.Kind
            && uploads.Allows(at.Image);
    }

    /// <summary>Keeps the sizes between those of the neighbors, so that no byte expires twice: a snapshot names at most
    /// what the previous one has stored or named, and the log since.</summary>
    SnapshotRow Fit(DatabaseRow database, SnapshotRow claimed)
    {
        var (snapshots, sequence) = (DatabaseRows.Snapshots(tx, database.Id).ToList(), claimed.Position.Sequence);
        var (previous, next) = (LastUpTo(sequence), snapshots.Find(one => one.Position.Sequence > sequence));
        var logMax = Math.Min(database.LogBytes, next?.LogBytes ?? long.MaxValue);
        var log = Math.Clamp(claimed.LogBytes, Math.Min(previous.LogBytes, logMax), logMax);
        if (claimed.Shared is not { } shared)
            return claimed with { LogBytes = log };
        while (previous.Source is { } source && LastUpTo(source) != previous)
            previous = LastUpTo(source);
        var stored = previous.OwnBytes + previous.EarlierBytes + Math.Max(0, log - previous.LogBytes);
        var earlier = Math.Min(stored, Math.Max(shared.EarlierBytes, next?.EarlierBytes ?? 0));
        return claimed with { LogBytes = log, Shared = shared with { EarlierBytes = earlier } };

        SnapshotRow LastUpTo(long last) => snapshots.FindLast(one => one.Position.Sequence <= last) ?? snapshots[0];
    }

    static SharedContent Rebuild(
        SharedContent claimed, DatabasePosition position, DatabaseDeletion draft, HostUploadBudget uploads)
    {
        if (!position.Image.IsVolume || claimed.List is not { Count: <= ListChunksMax }
            || claimed.Base > position.Sequence)
            throw HostRights.Malformed("snapshot");
        var list = new ChunkObjects(draft.Import + SharedContent.ListFolder, claimed.List.Count, claimed.List.Bytes);
        uploads.Claim(list);
        uploads.Claim(claimed.NewBytes);
        return new(claimed.Base, list, claimed.NewBytes, Math.Clamp(claimed.EarlierBytes, 0, uploads.BytesMax))
        {
            UsesOrigin = claimed.UsesOrigin,
            IsRepair = claimed.IsRepair,
            LostFiles = HostedInstances.Bound(claimed.LostFiles),
        };
    }
}
