using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Graphs;

/// <summary>The number of a term in the index is 62 bits of its hash, so writing a statement asks nothing. Users do not
/// know the salt; two terms with one number all the same are damage, and the next file has another salt.</summary>
sealed class TermNumbers(byte[] salt)
{
    /// <summary>As bytes, since the texts of SQLite end at U+0000 for some of its functions.</summary>
    public static byte[] Pack(Term term) => Encoding.UTF8.GetBytes(term.Pack());

    public long Of(ReadOnlySpan<byte> packed)
        => packed is [(byte)'<'] ? IndexSchema.DefaultGraph : (long)(JoinedHash.Of(salt, packed).Prefix >> 2) + 1;
}
