using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A shard's state at one cut through its history. Immutable, so later ops never change what a proposal or a
/// proof is about.</summary>
sealed class ShardCut(VersionVector versions, AtomMap atoms, ISchemaRules rules)
{
    public VersionVector Versions => versions;

    /// <summary>The Merkle root of the live atoms.</summary>
    public Bytes32 Root => atoms.Root(rules);

    public AtomMap Atoms => atoms;

    public IndexProof Index => new(atoms.Top, atoms.Words, rules);

    /// <summary>The removed atoms whose tombstones may eventually be purged, each with the hash of its ops.
    /// </summary>
    public Dictionary<AtomKey, Bytes32> Forgettable(int max) => atoms.Top.Atoms(atoms.Words, AtomFilter.MayBeGone)
        .Where(atom => atom.Read(atoms.Words).IsForgettable(rules)).Take(max)
        .ToDictionary(static atom => atom.Key, static atom => Hashes.Sha256(atom.Ops.Span));

    /// <returns>Null if the atom has changed since <see cref="Forgettable"/> returned this hash.</returns>
    public AtomHistory? FindUnchanged(AtomKey key, Bytes32 ops)
        => atoms.FindPacked(key) is { } atom && Hashes.Sha256(atom.Ops.Span) == ops ? atom.Read(atoms.Words) : null;

    /// <summary>A copy without the given purged atoms.</summary>
    public ShardCut Without(IEnumerable<AtomKey> keys)
        => new(versions, atoms.With(keys.Select(static key => KeyValuePair.Create(key, (AtomHistory?)null))), rules);

    /// <summary>Blobs named by vertices that are alive and not striped at the cut, in any order.</summary>
    public IEnumerable<(AtomId Id, BlobRef Blob)> Blobs()
    {
        foreach (var atom in atoms.Top.Atoms(atoms.Words, AtomFilter.NoStatements))
        {
            if (atom.Key.Kind == AtomKind.Vertex && BlobOf(atom) is { } blob)
                yield return (atom.Key.Id, blob);
        }
    }

    /// <summary>Null for a vertex that names none, is not alive, or is striped.</summary>
    public BlobRef? BlobOf(AtomKey vertex) => atoms.FindPacked(vertex) is { } atom ? BlobOf(atom) : null;

    // There may be millions of atoms. Nearly all have a single record, which is read without unpacking it.
    BlobRef? BlobOf(PackedAtom atom)
    {
        if (atom.Traits.HasFlag(AtomTraits.IsStriped))
            return null;
        if (atom.Traits.HasFlag(AtomTraits.IsOneRecord)
            && PackedOps.TryReadRecord(atom.Ops.Span, atoms.Words, out var type, out var body))
            return rules.BlobOf(atom.Key.Kind, type, body);
        return atom.Read(atoms.Words) is { IsAlive: true, Content: { } content } ? rules.BlobOf(content) : null;
    }
}
