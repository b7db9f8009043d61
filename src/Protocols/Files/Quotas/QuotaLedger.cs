using System.Text;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Quotas;

/// <summary>The space that an upload in progress has taken so far.</summary>
/// <param name="Owner">Null for the root key and anonymous callers.</param>
/// <param name="Key">Null for a part, which replaces no object.</param>
sealed record QuotaReservation(string Bucket, string? Owner, Bytes32 File, string? Key = null)
{
    /// <summary>The File that the upload will remove.</summary>
    public Bytes32? Replaces { get; init; }

    public UInt128 Attempt { get; init; }

    public long Bytes { get; init; }
}

/// <summary>Sums the sizes of all Files, and of the parts of open uploads, by bucket and by owner. Facts may come in
/// any order and more than once.</summary>
sealed class QuotaLedger(IndexDatabase database)
{
    // Files by address, and the sizes of parts by attempt.
    readonly OrderedIndex _files = database.Table("files"), _parts = database.Table("parts");
    readonly OrderedIndex _uploads = database.Table("uploads");
    readonly Dictionary<string, StorageQuota> _quotas = [];

    // Subjects are numbered, so that a row of the index has a fixed size.
    readonly OrderedIndex _numbers = database.Table("subjects");

    public IEnumerable<StorageQuota> Quotas => _quotas.Values;

    public StorageQuota? QuotaOf(string subject) => _quotas.GetValueOrDefault(subject);

    public long UsedBy(string subject) => Used(NumberOf(subject)).Value;

    /// <summary>The Files and open uploads of a bucket. It omits those that were indexed without this count.</summary>
    public long FilesOf(string bucket) => Math.Max(0, Files(NumberOf(bucket)).Value);

    /// <inheritdoc cref="ObjectCatalog.IsResident"/>
    public static bool IsResident(AtomFact fact) => fact is { Alive: true, Content.TypeIri: StorageQuota.Type };

    public void Apply(AtomFact fact)
    {
        var body = fact.Content.Body.Span;
        switch (fact.Content.TypeIri)
        {
            case StorageQuota.Type:
                StorageQuota.Apply(_quotas, fact);
                break;
            case Vocabulary.File when FileBody.TryRead(body, out var file):
                Change(fact.Content.Id.Data, () => Set(_files, fact.Content.Id.Data.ToArray(), ChargeOf(file), fact));
                break;
            case UploadAtoms.UploadType when UploadBody.Read(body) is { } opened:
                var payer = UploadRow.Of(fact) is { IsEnded: false } ? ChargeOf(opened.Template) : default;
                ChangeUpload(opened.File, upload => payer with { Bytes = upload.Bytes });
                break;
            case UploadAtoms.PartType when PartBody.Read(body) is { } part:
                var size = (long)part.Attempt.Size;
                var before = Set(_parts, ETags.Bytes(part.Attempt.Id), size, fact) ?? 0;
                var growth = (fact.Alive ? size : 0) - before;
                ChangeUpload(part.File, upload => upload with { Bytes = upload.Bytes + growth });
                break;
            default:
                break;
        }
    }

    /// <summary>Why an upload does not fit beside the others; null if it fits, or adds nothing.</summary>
    public string? Refusal(QuotaReservation wanted, IEnumerable<QuotaReservation> others)
    {
        foreach (var subject in (string[])[wanted.Bucket, wanted.Owner ?? ""])
        {
            if (!_quotas.TryGetValue(subject, out var quota) || Growth(wanted, subject) is not (> 0 and var more))
                continue;
            var taken = UsedBy(subject) + others.Sum(other => Growth(other, subject));
            if (taken + more > quota.Bytes)
            {
                return $"the upload exceeds the quota of the {quota.Kind} {quota.Name}: {taken} of {quota.Bytes} bytes "
                    + "are in use; delete objects, versions or unfinished uploads, or see `quil quota set`";
            }
        }
        return null;
    }

    static T? Set<T>(OrderedIndex index, byte[] key, T row, AtomFact fact)
        where T : unmanaged
        => fact.Alive ? index.PutRow(key, row) : index.RemoveRow<T>(key);

    /// <summary>Never negative, since an upload that would free space may still fail.</summary>
    long Growth(QuotaReservation upload, string subject)
    {
        if ((upload.Bucket != subject && upload.Owner != subject) || IsCounted(upload))
            return 0;
        var number = NumberOf(subject);
        var freed = upload.Replaces is { } file && FileAt(file) is { } old
            && (old.Bucket == number || old.Owner == number) ? old.Bytes : 0;
        return Math.Max(0, upload.Bytes - freed);
    }

    bool IsCounted(QuotaReservation upload)
        => FileAt(upload.File) is not null || _parts.FindRow<long>(ETags.Bytes(upload.Attempt)) is not null;

    /// <summary>Keeps the sums right across a change of a File or its upload. A File replaces its parts.</summary>
    void Change(Bytes32 file, Action change)
    {
        Count(-1);
        change();
        Count(1);

        void Count(int sign)
        {
            if ((FileAt(file) ?? _uploads.FindRow<Charge>(file.ToArray())) is not { Bucket: > 0 } charge)
                return;
            Used(charge.Bucket).Value += sign * charge.Bytes;
            Used(charge.Owner).Value += sign * charge.Bytes;
            Files(charge.Bucket).Value += sign;
        }
    }

    void ChangeUpload(Bytes32 file, Func<Charge, Charge> change) => Change(file, () =>
    {
        var upload = change(_uploads.FindRow<Charge>(file.ToArray()) ?? default);
        if (upload == default) _uploads.Remove(file.ToArray());
        else _uploads.PutRow(file.ToArray(), upload);
    });

    IndexCounter Used(int subject) => database.Counter($"used by {subject}");

    IndexCounter Files(int bucket) => database.Counter($"files of {bucket}");

    Charge? FileAt(Bytes32 address) => _files.FindRow<Charge>(address.ToArray());

    Charge ChargeOf(FileBody file)
        => new(NumberOf(file.Bucket), NumberOf(StorageQuota.OwnerOf(file) ?? ""), (long)file.Size);

    int NumberOf(string subject)
    {
        var key = Encoding.UTF8.GetBytes(subject);
        if (_numbers.FindRow<int>(key) is not { } number)
            _numbers.PutRow(key, number = (int)_numbers.Count + 1);
        return number;
    }

    /// <summary>The subjects are 0 for the parts of an upload that is not open.</summary>
    readonly record struct Charge(int Bucket, int Owner, long Bytes);
}
