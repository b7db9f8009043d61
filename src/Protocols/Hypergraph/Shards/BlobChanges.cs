using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A blob with its key in the <see cref="BlobTrie"/>.</summary>
readonly record struct KeyedBlob(Bytes32 Key, BlobRef Blob)
{
    /// <summary>The key begins with the timestamp of the vertex's record, so new blobs share a few nodes.</summary>
    /// <returns>Null unless the atom is a live, unstriped vertex that names a blob.</returns>
    public static KeyedBlob? Of(AtomHistory? atom, ISchemaRules rules)
    {
        if (atom is not { IsAlive: true, IsStriped: false, Content: { Kind: AtomKind.Vertex } content }
            || rules.BlobOf(content) is not { Size: > 0 } blob)
            return null;
        Span<byte> key = stackalloc byte[Bytes32.Length];
        AtomMap.PlaceOf(atom.Key).CopyTo(key);
        BinaryPrimitives.WriteUInt64BigEndian(key, atom.Record!.Hlc);
        return new KeyedBlob(new Bytes32(key), blob);
    }
}

/// <summary>A shard's atoms at a cut, and the ends of its logs there.</summary>
sealed record MarkedAtoms(VersionVector Cut, IReadOnlyList<LogEnd> Ends, AtomMap Atoms);

/// <summary>How a shard's blobs differ between two cuts. It is read lazily, on any thread.</summary>
/// <param name="From">Null if the earlier cut is unknown.</param>
/// <param name="Vertices">A superset of those that differ.</param>
sealed record BlobChanges(MarkedAtoms? From, MarkedAtoms To, IEnumerable<AtomKey> Vertices, ISchemaRules Rules)
{
    public IEnumerable<(KeyedBlob? Before, KeyedBlob? After)> Differences() =>
        from vertex in Vertices
        let before = KeyedBlob.Of(From!.Atoms.Find(vertex), Rules)
        let after = KeyedBlob.Of(To.Atoms.Find(vertex), Rules)
        where before != after
        select (before, after);

    /// <summary>Reads all atoms.</summary>
    public IEnumerable<KeyedBlob> All()
        => To.Atoms.All(AtomFilter.NoStatements).Select(atom => KeyedBlob.Of(atom, Rules)).OfType<KeyedBlob>();
}
