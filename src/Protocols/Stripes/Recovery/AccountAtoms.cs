using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Stripes;

/// <summary>An immutable view of all shards, each taken at a slightly different moment.</summary>
sealed record AccountAtoms(ShardPlacement Placement, IReadOnlyList<AtomMap> Shards)
{
    public static OsSchema Rules { get; } = new();

    /// <inheritdoc cref="GraphView.Overlay"/>
    public WriteOverlay Overlay { get; init; } = WriteOverlay.Empty;

    /// <summary>Whether the atom belongs to the current members, the layout of stripes or an open upload, rather
    /// than to the account's contents.</summary>
    public static bool IsBookkeeping(AtomHistory atom)
        => atom.Content?.TypeIri is Vocabulary.Stripe or Vocabulary.Pin or WriteIntent.Type or CardAtoms.Type
            or UploadAtoms.UploadType or UploadAtoms.PartType or UploadAtoms.PlanType or Vocabulary.Amendment
            or UploadAtoms.ImportType or Vocabulary.Voucher
            or AuditAnchor.Type;

    /// <summary>The File that an atom is, or is a part of.</summary>
    public static AtomKey? FileOf(AtomContent content) => content.TypeIri switch
    {
        Vocabulary.File => content.Key,
        Vocabulary.FileBlocks => content.Members[0].Target,
        Vocabulary.Block when BlockBody.TryRead(content.Body.Span, out var block)
            => new AtomKey(AtomKind.Vertex, block.FileParent),
        _ => null,
    };

    /// <summary>The blocks of apps' code and assets that are not on holders.</summary>
    public IEnumerable<BlobRef> UnstripedAppBlocks() => All(AtomFilter.NoStatements)
        .Where(static atom => atom is { IsAlive: true, IsStriped: false }).Select(static atom => atom.Content!)
        .Where(content => FileOf(content) is { } key && Find(key)?.Content is { } file
            && FileBody.TryRead(file.Body.Span, out var body) && body.Bucket == AppNames.Bucket
            && !body.Name.StartsWith(SignedReceipt.KeyPrefix, StringComparison.Ordinal))
        .Select(static content => Rules.BlobOf(content)).OfType<BlobRef>().Distinct();

    public AtomHistory? Find(AtomKey key) => Shards[Placement.IndexOf(Placement.ShardOf(key.Id.Data))].Find(key);

    public IEnumerable<AtomHistory> All(AtomFilter filter = AtomFilter.All)
        => Shards.SelectMany(atoms => atoms.All(filter));
}
