using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Finds the object versions that depend on a stripe, including deleted ones that await collection.</summary>
static class StripeObjects
{
    public static UnreadableObjectView[] Of(Bytes32 stripe, StripeCatalog catalog, KnownAtoms atoms)
        => [.. catalog.NeededBlocks(stripe).Select(static block => block.Hash).Where(catalog.IsStriped)
            .SelectMany(catalog.AtomsOf).Select(key => ViewOf(FileOf(atoms.Find(key), atoms)))
            .OfType<UnreadableObjectView>()];

    static AtomFact? FileOf(AtomFact? atom, KnownAtoms atoms)
        => atom is { Content.TypeIri: Vocabulary.Block } && BlockBody.TryRead(atom.Content.Body.Span, out var block)
            ? atoms.Find(StorageAtoms.KeyOf(block.FileParent.Data))
            : atom;

    static UnreadableObjectView? ViewOf(AtomFact? atom)
    {
        if (atom is not { Alive: true } || !FileBody.TryRead(atom.Content.Body.Span, out var body))
            return null;
        var file = new FileRow(atom.Content.Id.Data, atom.Shard, body) { Settings = atom.Settings };
        return new UnreadableObjectView(body.Bucket, body.Name, file.Mark is null ? null : file.VersionId);
    }
}
