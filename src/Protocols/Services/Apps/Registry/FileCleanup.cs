using System.Text.Json.Nodes;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Stored files whose deletion has been decided.</summary>
/// <param name="ETags">By the SHA-256 of each file. Every upload has its own ETag.</param>
sealed record DeletionBatch(long Id, IReadOnlyDictionary<string, string> ETags);

/// <param name="Unfinished">The holder must delete these before it relies on any stored file.</param>
sealed record UploadLease(long Id, DeletionBatch? Unfinished);

/// <summary>The files that some manifests refer to.</summary>
/// <param name="Cursor">The last manifest that was read.</param>
/// <param name="Indexes">Site indexes, which refer to further files.</param>
sealed record FileReferences(long Cursor, IReadOnlyList<string> Hashes, IReadOnlyList<AppFile> Indexes, bool HasMore);

/// <summary>The table service that keeps deploys and the mark-and-sweep of app files apart. A deploy holds a lease
/// from before it looks at stored files until its manifest is committed. A batch may be deleted only if no lease is
/// held and the sweep has seen every manifest. Neither rule depends on a clock: a deploy whose lease has expired fails,
/// and a delayed deletion names an ETag that a new upload does not have.</summary>
sealed class FileCleanup(TableTransaction tx, Input input)
{
    public const string Service = "app-files";

    const string BatchKey = "app-deletion";

    long Id => input.RequiredNumber(nameof(Id), 0, long.MaxValue);

    IEnumerable<Row> UnseenManifests => tx.Rows.Under(AppRows.ManifestPrefix, TableTransaction.Sorted(Id + 1));

    /// <summary>The response is an <see cref="UploadLease"/>.</summary>
    public static Call BeginUpload() => Call.Of(Service, nameof(BeginUpload), []).Idempotent();

    public static Call EndUpload(long lease) => Call.Of(Service, nameof(EndUpload), new() { [nameof(Id)] = lease });

    /// <summary>The response is the <see cref="FileReferences"/> after a cursor, which is 0 at first.</summary>
    public static Call Mark(long cursor) => Call.Of(Service, nameof(Mark), new() { [nameof(Id)] = cursor });

    /// <summary>The response is the <see cref="DeletionBatch"/> to delete: an unfinished one, or else this one. It
    /// fails with <see cref="AppCalls.Conflict"/> if a deploy may need the files.</summary>
    public static Call BeginDeletion(long cursor, IEnumerable<KeyValuePair<string, string>> etags)
        => Call.Of(Service, nameof(BeginDeletion), new() { [nameof(Id)] = cursor, ["ETags"] = etags.ToJson() });

    public static Call EndDeletion(long batch) => Call.Of(Service, nameof(EndDeletion), new() { [nameof(Id)] = batch });

    public JsonObject Run(string action) => action switch
    {
        nameof(BeginUpload) => RegistryJson.ToNode(GrantLease()),
        nameof(EndUpload) => new() { ["Ended"] = UploadLeases.TryEnd(tx, Id) },
        nameof(Mark) => RegistryJson.ToNode(ListReferences()),
        nameof(BeginDeletion) => RegistryJson.ToNode(tx.Get<DeletionBatch>(BatchKey) ?? StartBatch()),
        nameof(EndDeletion) => FinishBatch(),
        _ => throw Refusal.UnknownAction(action),
    };

    UploadLease GrantLease() => new(UploadLeases.Grant(tx), tx.Get<DeletionBatch>(BatchKey));

    FileReferences ListReferences()
    {
        var rows = TableLimits.OnePart(UnseenManifests, row => row.Bytes);
        var manifests = rows.ConvertAll(tx.Read<AppManifest>);
        return new(rows.Count == 0 ? Id : TableTransaction.NumberAt(rows[^1].Key, ^12),
            [.. manifests.SelectMany(manifest => manifest.Files()).Select(file => file.Sha256).Distinct()],
            [.. manifests.Select(manifest => manifest.Site?.Index).OfType<AppFile>().Distinct()],
            UnseenManifests.Skip(rows.Count).Any());
    }

    DeletionBatch StartBatch()
    {
        if (UploadLeases.Any(tx) || UnseenManifests.Any())
            throw new Refusal(AppCalls.Conflict, "a deploy may need these files");
        var batch = new DeletionBatch(tx.NextNumber(), input.Map("ETags", 64));
        tx.Put(BatchKey, batch);
        return batch;
    }

    JsonObject FinishBatch()
    {
        if (tx.Get<DeletionBatch>(BatchKey)?.Id == Id)
            tx.Remove(BatchKey);
        return [];
    }
}
