using System.Buffers.Binary;
using System.Text;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Uploads;

/// <summary>Finds the multipart uploads in the shards, and their parts. Facts may come in any order and more than once.
/// </summary>
/// <param name="createdMsOf">When a bucket was created; null if it does not exist.</param>
sealed class UploadIndex(IndexDatabase database, Func<AtomKey, AtomFact?> known, Func<string, long?> createdMsOf)
{
    // Uploads by id, and by bucket, key and id. Parts by File and number, the latest attempt first.
    readonly OrderedIndex _byId = database.Table("uploads"), _byKey = database.Table("uploads_by_key");
    readonly OrderedIndex _parts = database.Table("parts");

    public long Count => _byId.Count;

    public void Apply(AtomFact fact)
    {
        var address = fact.Content.Id.Data;
        if (fact.Content.TypeIri == UploadAtoms.UploadType && UploadBody.Read(fact.Content.Body.Span) is { } upload)
        {
            Set(_byId, upload.Id.ToArray(), address, fact.Alive);
            Set(_byKey, [.. KeyOf(upload.Template.Bucket, upload.Template.Name), 0, .. upload.Id.ToArray()], address,
                fact.Alive);
        }
        else if (fact.Content.TypeIri == UploadAtoms.PartType && PartBody.Read(fact.Content.Body.Span) is { } part)
        {
            Set(_parts, [.. KeyOf(part.File, part.Number), .. BigEndian(~(ulong)part.AtMs), .. address.ToArray()],
                new PartEntry(address, part.AtMs), fact.Alive);
        }
    }

    /// <summary>Also finds an upload that is no longer open, until its vertex is removed.</summary>
    public UploadRow? Find(Bytes32 id) => _byId.FindRow<Bytes32>(id.ToArray()) is { } address ? RowAt(address) : null;

    public bool IsOpen(UploadRow upload)
        => !upload.IsEnded && createdMsOf(upload.Body.Template.Bucket) == upload.Body.BucketCreatedMs;

    /// <summary>Whether it is no longer open, or has had no new part since that time.</summary>
    public bool IsAbandoned(UploadRow upload, long sinceMs) => !IsOpen(upload)
        || (upload.Body.Template.CreatedMs < sinceMs && Entries(upload, 0).All(part => part.AtMs < sinceMs));

    /// <summary>All uploads after an id, oldest first.</summary>
    public IEnumerable<UploadRow> After(Bytes32 id) => Rows(_byId, [], [.. id.ToArray(), 0]);

    /// <summary>The open uploads of a bucket by key and id, from this key and id on.</summary>
    public IEnumerable<UploadRow> List(string bucket, string prefix, string fromKey, Bytes32 fromId)
        => Rows(_byKey, KeyOf(bucket, prefix), [.. KeyOf(bucket, fromKey), 0, .. fromId.ToArray()]).Where(IsOpen);

    /// <summary>The latest attempt at each part above a number.</summary>
    public IEnumerable<PartBody> PartsOf(UploadRow upload, uint after)
        => Entries(upload, after).Select(PartAt).OfType<PartBody>().DistinctBy(static part => part.Number);

    /// <summary>The time for a new attempt at a part, which thereby replaces the known ones.</summary>
    public long NextTime(UploadRow upload, uint number, long nowMs) => Math.Max(
        nowMs, _parts.ScanRows<PartEntry>(KeyOf(upload.Body.File, number)).FirstOrDefault().Row.AtMs + 1);

    /// <summary>Null if no plan is chosen, or its vertex has not arrived.</summary>
    public FileBody? PlanOf(UploadRow upload)
        => upload.Plan is { } plan && known(plan) is { } fact ? PlanBody.Read(fact.Content.Body.Span)?.Body : null;

    /// <summary>The blocks of a plan, whose parts may have been replaced since. Null if a part has not arrived.
    /// </summary>
    public Bytes32[]? BlocksOf(UploadRow upload, FileBody plan)
    {
        var parts = Entries(upload, 0).Select(PartAt).OfType<PartBody>().ToLookup(static part => part.Attempt);
        return plan.Attempts.All(parts.Contains)
            ? [.. plan.Attempts.SelectMany(attempt => parts[attempt].First().Blocks)] : null;
    }

    static void Set<T>(OrderedIndex index, byte[] key, T row, bool isAlive)
        where T : unmanaged
    {
        if (isAlive) index.PutRow(key, row);
        else index.Remove(key);
    }

    // UTF-8 has no byte 255. Adding 1 therefore keeps the order, and frees 0 to end a key that may contain NUL.
    static byte[] KeyOf(string bucket, string key)
        => [.. Encoding.UTF8.GetBytes($"{bucket}/{key}").Select(static one => (byte)(one + 1))];

    static byte[] KeyOf(Bytes32 file, ulong number) => [.. file.ToArray(), .. BigEndian(number)];

    static byte[] BigEndian(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return bytes;
    }

    IEnumerable<UploadRow> Rows(OrderedIndex index, byte[] prefix, byte[] from)
        => index.ScanRows<Bytes32>(prefix, from).Select(entry => RowAt(entry.Row)).OfType<UploadRow>();

    IEnumerable<PartEntry> Entries(UploadRow upload, uint after)
        => _parts.ScanRows<PartEntry>(upload.Body.File.ToArray(), KeyOf(upload.Body.File, after + 1UL))
            .Select(static entry => entry.Row);

    UploadRow? RowAt(Bytes32 address) => UploadRow.Of(known(AtomKey.Vertex(Vocabulary.App, address)));

    PartBody? PartAt(PartEntry entry) => known(AtomKey.Vertex(Vocabulary.App, entry.Address)) is { Alive: true } fact
        ? PartBody.Read(fact.Content.Body.Span) : null;

    readonly record struct PartEntry(Bytes32 Address, long AtMs);
}
