using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Graphs;

/// <summary>Maps a term to its number, a 62-bit hash with a salt that users do not know, so neither reads nor writes
/// need a dictionary lookup. With ten million terms, one index in 100,000 has a collision. That counts as damage and
/// causes a rebuild with a new salt; it can go undetected only between files that were not written together. A queried
/// term that is not stored collides with one of ten million once in 10^11 times.</summary>
sealed class TermNumbers(byte[] salt)
{
    public const int SaltBytes = KeyedHash.KeyBytes;

    /// <summary>The hash width. The next higher bit is set in every number except the default graph's.</summary>
    public const int Bits = 62;

    public delegate void Taker(long number, ReadOnlySpan<byte> packed);

    public ReadOnlySpan<byte> Salt => salt;

    /// <exception cref="InvalidDataException">They differ.</exception>
    public static void RequireSame(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (!one.SequenceEqual(other))
            throw new InvalidDataException("two terms have the same hash");
    }

    public static Term? Unpack(ReadOnlySpan<byte> packed) => packed switch
    {
        // The most common kinds are decoded without an intermediate string.
        [(byte)'<', _, ..] => Term.Iri(Encoding.UTF8.GetString(packed[1..])),
        [(byte)'"', ..] => Term.Literal(Encoding.UTF8.GetString(packed[1..])),
        _ => Term.Unpack(Encoding.UTF8.GetString(packed)),
    };

    /// <summary>Terms are stored as bytes, because some SQLite text functions stop at U+0000.</summary>
    public long Of(Term term) => Of(Encoding.UTF8.GetBytes(term.Pack()));

    public long Of(ReadOnlySpan<byte> packed) => packed is [(byte)'<'] ? IndexSchema.DefaultGraph
        : (long)(KeyedHash.Of(salt, packed) >> (64 - Bits)) | 1L << Bits;

    /// <param name="statement">See <see cref="Statements"/>: a version, then the terms as they are packed.</param>
    /// <param name="take">Gets each term but the default graph.</param>
    public IndexRow RowOf(ReadOnlySpan<byte> statement, Taker? take = null)
    {
        var terms = new CanonicalReader(statement[1..]);
        return new IndexRow(Next(ref terms), Next(ref terms), Next(ref terms), Next(ref terms));

        long Next(ref CanonicalReader reader)
        {
            var packed = reader.Bytes(int.MaxValue);
            var number = Of(packed);
            if (number != IndexSchema.DefaultGraph)
                take?.Invoke(number, packed);
            return number;
        }
    }
}
