using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Indexing;

/// <summary>The order-preserving index key of a number or time: its family, then the leading bits of the nearest
/// double. Close values may share a key. Index files store these keys, so any change to them, also through
/// <see cref="OrderedValue"/>, needs a new version of the index.</summary>
static class ValueKey
{
    /// <summary>The key of a term that has no ordered value.</summary>
    public const long None = 0;

    const int ValueBits = 60;

    public static long Of(Term term) => OrderedValue.Of(term) is { } value ? Of(value.Family, value.Near) : None;

    public static long Of(ValueFamily family, double value)
    {
        var bits = value == 0 ? 0 : BitConverter.DoubleToUInt64Bits(value);
        var ordered = value < 0 ? ~bits : bits | 1ul << 63;
        return ((long)family + 1) << ValueBits | (long)(ordered >> (64 - ValueBits));
    }
}
