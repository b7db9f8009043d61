using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;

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
            or UploadAtoms.UploadType or UploadAtoms.PartType or UploadAtoms.PlanType or Vocabulary.Amendment;

    public AtomHistory? Find(AtomKey key) => Shards[Placement.IndexOf(Placement.ShardOf(key.Id.Data))].Find(key);

    public IEnumerable<AtomHistory> All(AtomFilter filter = AtomFilter.All)
        => Shards.SelectMany(atoms => atoms.All(filter));
}
