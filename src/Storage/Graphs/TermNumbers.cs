using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Graphs;

/// <summary>The number of a term is 62 bits of its hash, in all files of the index, so neither writing nor asking looks
/// it up. Users do not know the salt. Of ten million terms two have one number in one index of 100,000. That is damage,
/// and the next files have another salt; it can go unseen only between two files that were not written together. A term
/// that is only asked for is taken for one of ten million stored ones once in 10^11 times.</summary>
sealed class TermNumbers(byte[] salt)
{
    public const int SaltBytes = KeyedHash.KeyBytes;

    /// <summary>The next higher one is set in all but the default graph's.</summary>
    public const int Bits = 62;

    public delegate void Taker(long number, ReadOnlySpan<byte> packed);

    public ReadOnlySpan<byte> Salt => salt;

    /// <exception cref="InvalidDataException">They differ.</exception>
    public static void RequireSame(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (!one.SequenceEqual(other))
            throw new InvalidDataException("two terms have one number");
    }

    /// <summary>Stored as bytes, since the texts of SQLite end at U+0000 for some of its functions.</summary>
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
