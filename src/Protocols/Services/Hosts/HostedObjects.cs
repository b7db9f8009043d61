using System.Globalization;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>Decides which objects of <see cref="AppNames.Bucket"/> a member reads or writes for a host.</summary>
sealed class HostedObjects(TableTransaction tx, HostRow host)
{
    /// <summary>Four weeks of one segment a minute. Full segments come on top of that.</summary>
    public const int SmallSegmentsMax = 40_320;

    const int NonceChars = 16, NumberChars = 12, ListedKeyCharsMax = 128;

    /// <summary>The prefix for the next batch under a token, with the nonce of a key.</summary>
    /// <returns>Null unless the key begins with that.</returns>
    public static string? UploadOf(string key, DatabaseRow database, string kind, long token)
    {
        var start = DatabaseObjects.Upload(database.Id, kind, database.Head.Sequence + 1, token, "")[..^1];
        var length = start.Length + NonceChars + 1;
        return key.Length >= length && key.StartsWith(start, StringComparison.Ordinal) && key[length - 1] == '/'
            && IsHex(key[start.Length..(length - 1)]) ? key[..length] : null;
    }

    /// <summary>Whether members can decode this chunk of a list, and it has only keys of histories.</summary>
    public static bool IsList(ReadOnlySpan<byte> chunk)
    {
        try
        {
            return ObjectList.IsPlain(chunk) && ObjectList.Decode(chunk).TrueForAll(static one
                => one.Key.StartsWith(DatabaseObjects.Prefix, StringComparison.Ordinal)
                    && Input.IsName(one.Key, ListedKeyCharsMax, "/-"));
        }
        catch (DatabaseException)
        {
            return false;
        }
    }

    /// <summary>The history of an app that the host may read, or one that such a history holds.</summary>
    public UploadPermit AdmitRead(ObjectRequest request)
    {
        var id = IdOf(request.Key);
        return HostRoles.WithData(tx, host, one => one.Id == id || BranchHolds.Holds(tx, one.Id, id)).Any()
            ? new() : throw HostedLog.Fenced();
    }

    /// <summary>An object of the primary's next batch, or of a draft.</summary>
    public UploadPermit AdmitWrite(ObjectRequest request)
    {
        var (role, database) = Find(request.Key);
        var (key, index) = (request.Key, request.Key.LastIndexOf('/') + 1);
        if (request.Bytes is < 0 or > DatabaseLimits.ObjectBytesMax || key.Length - index is < 4 or > 6
            || !IsHex(key[index..]))
            throw HostRights.Malformed("object");
        return IsOfNextBatch(role, database, key[..index]) || IsOfDraft(role, database, key[..index])
            ? new HostUploadBudget(tx, role, database).Add(request.Bytes, mayBeClaimed: true)
            : throw HostedLog.Fenced();
    }

    public UploadPermit AdmitSegment(SegmentOrder order)
    {
        var (role, lease) = new HostedLog(tx, host).RequirePrimary(order.Lease);
        var database = DatabaseRows.Require(tx, lease.App);
        var (rows, uploads) = (DatabaseRows.BatchPrefix(database.Id), new HostUploadBudget(tx, role, database));
        if (tx.Rows.Under(rows).FirstOrDefault() is not { } first
            || TableTransaction.NumberAt(first.Key, rows.Length) > order.UpTo)
            return new();
        if (tx.Rows.CountUnder(DatabaseRows.SegmentPrefix(database.Id))
            >= SmallSegmentsMax + (uploads.BytesMax / DatabaseLimits.SegmentBytes))
            throw new Refusal(Refusal.OverQuota, "the history has too many segments");
        var bytes = Math.Min(tx.Rows.BytesUnder(rows), DatabaseLimits.ObjectBytesMax);
        var permit = uploads.Add(bytes, mayBeClaimed: false);
        return permit.MustCount is null ? new() { Database = database, Lease = lease } : permit;
    }

    public UploadPermit Count(ObjectRequest request)
    {
        var (role, database) = Find(request.Key);
        new HostUploadBudget(tx, role, database).OnCounted(request.Bytes);
        return new();
    }

    /// <summary>An archive of an instance's version, or of the live one, which a standby prepares.</summary>
    public AppFile AdmitArchive(ObjectRequest request) => (
        from role in HostRoles.All(tx, host)
        where role.IsInPool
        from version in role.Plan.Instances.Where(one => one.Member == host.Key)
            .Select(static one => one.Generation.Version).Append(role.App.Version).Distinct()
        where tx.Rows[AppRows.VersionKey(role.App.Serial, version)] is not null
        from archive in AppRows.Manifest(tx, role.App.Serial, version).Process?.AllArchives() ?? []
        where archive.Sha256 == request.Key
        select archive).FirstOrDefault() ?? throw new Refusal(Refusal.Denied, "no app of this host has that archive");

    static bool IsHex(string text) => text.All(char.IsAsciiHexDigitLower);

    static long IdOf(string? key)
    {
        var start = DatabaseObjects.Prefix.Length;
        return key is { Length: <= ObjectList.KeyBytesMax } && key.Length > start + NumberChars
            && long.TryParse(key.AsSpan(start, NumberChars), NumberStyles.HexNumber, null, out var id)
            && DatabaseObjects.IsOf(id, key) && Input.IsName(key, key.Length, "/-") ? id : throw HostedLog.Fenced();
    }

    (HostRole Role, DatabaseRow Database) Find(string? key)
    {
        var id = IdOf(key);
        return HostRoles.WithData(tx, host, one => one.Id == id).Take(1).ToList() is [var found]
            ? found : throw HostedLog.Fenced();
    }

    /// <summary>The first batch of a volume is filed as a snapshot.</summary>
    bool IsOfNextBatch(HostRole role, DatabaseRow database, string prefix)
        => role.Primary is { } primary && AppLeases.IsHeld(tx, role.App.Serial, database.Token)
            && prefix == UploadOf(prefix, database, primary.Generation.HasVolume && !database.Head.Image.IsVolume
                ? DatabaseObjects.Snapshot : DatabaseObjects.Batch, database.Token);

    bool IsOfDraft(HostRole role, DatabaseRow database, string prefix)
        => DatabaseDeletions.All(tx).Any(one => HostedSnapshots.IsOpenTo(role, database, one)
            && prefix.StartsWith(one.Import!, StringComparison.Ordinal)
            && prefix[one.Import!.Length..] is "" or SharedContent.DataFolder or SharedContent.ListFolder);
}
