using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Graphs;

/// <summary>The number of a term in the index is 62 bits of its hash, so neither writing nor asking looks it up.
/// Users do not know the salt. Two stored terms with one number all the same are damage, and the next file has another
/// salt; a term that is only asked for is taken for one of ten million stored ones once in 10^11 times.</summary>
sealed class TermNumbers(byte[] salt)
{
    public const int SaltBytes = KeyedHash.KeyBytes;

    /// <summary>As bytes, since the texts of SQLite end at U+0000 for some of its functions.</summary>
    public static byte[] Pack(Term term) => Encoding.UTF8.GetBytes(term.Pack());

    public long Of(ReadOnlySpan<byte> packed)
        => packed is [(byte)'<'] ? IndexSchema.DefaultGraph : (long)(KeyedHash.Of(salt, packed) >> 2) + 1;
}
