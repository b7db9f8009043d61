using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An atom's reference to a blob, which every replica of the shard stores.</summary>
/// <param name="Hash">SHA-256 of the bytes; their address.</param>
/// <param name="Size">Their length.</param>
readonly record struct BlobRef(Bytes32 Hash, uint Size);

/// <summary>The rules that an application's types add to the data model. They must be pure and identical on all
/// replicas; a rule that read state would make them diverge.</summary>
interface ISchemaRules
{
    /// <summary>Whether the body of a built-in type has that type's form. Types it does not know are well formed.
    /// </summary>
    bool IsWellFormed(AtomContent content);

    /// <summary>The blob that an atom references, if any. Called for every atom when a shard's content is
    /// hashed.</summary>
    BlobRef? BlobOf(AtomKind kind, string typeIri, ReadOnlySpan<byte> body);

    /// <summary>The defining register of a type, or null. Clearing it counts as removing the atom, and a writer that
    /// sets it again must also add the atom again.</summary>
    Bytes32? RegisterOf(string typeIri);

    /// <summary>Whether this type never reuses the address of a removed atom. Other types keep their
    /// tombstones.</summary>
    bool IsUsedOnce(string typeIri);

    /// <summary>The largest body that an atom of this type may have.</summary>
    internal int BodyBytesMaxOf(string typeIri) => HypergraphLimits.BodyBytesMax;
}

static class SchemaRules
{
    /// <summary>The blob an atom names, if any.</summary>
    public static BlobRef? BlobOf(this ISchemaRules rules, AtomContent content)
        => rules.BlobOf(content.Kind, content.TypeIri, content.Body.Span);
}
