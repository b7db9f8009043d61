using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Equality of terms and of rows, for hash tables that should not load the terms of an index.</summary>
sealed class TermEquality(IQuadSource source) : IEqualityComparer<Term>, IEqualityComparer<Term?[]>
{
    public bool Equals(Term? x, Term? y) => x?.Equals(y) ?? y is null;

    public bool Equals(Term?[]? x, Term?[]? y) => Rows.Equality.Equals(x, y);

    public int GetHashCode(Term obj) => source.HashOf(obj);

    public int GetHashCode(Term?[] obj)
    {
        var hash = 0;
        foreach (var term in obj)
            hash = HashCode.Combine(hash, term is null ? 0 : source.HashOf(term));
        return hash;
    }
}
