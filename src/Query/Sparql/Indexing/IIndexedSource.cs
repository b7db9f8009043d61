using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Indexing;

/// <summary>The access paths that an index offers beyond <see cref="IQuadSource"/>. Call them through
/// <see cref="IndexedSources"/>, which falls back to a scan for any other source.</summary>
interface IIndexedSource
{
    /// <summary>A predicate's statements, each at most once, including all whose object is in the ranges.</summary>
    IEnumerable<Quad> MatchRanges(Term predicate, ValueRanges ranges, Term graph);

    /// <summary>Counts a predicate's statements by object or, for null, all statements by predicate. A key may occur
    /// several times; its counts then add up.</summary>
    IEnumerable<(Term Key, long Count)> PartialCounts(Term? predicate, Term graph);

    /// <summary>A hash code that is equal for equal terms and does not load a stored term.</summary>
    int HashOf(Term term);
}

static class IndexedSources
{
    /// <inheritdoc cref="IIndexedSource.MatchRanges"/>
    public static IEnumerable<Quad> MatchRanges(this IQuadSource source, Term predicate, ValueRanges ranges, Term graph)
        => source is IIndexedSource index
            ? index.MatchRanges(predicate, ranges, graph)
            : source.Match(null, predicate, null, graph);

    /// <inheritdoc cref="IIndexedSource.PartialCounts"/>
    public static IEnumerable<(Term Key, long Count)> PartialCounts(
        this IQuadSource source, Term? predicate, Term graph)
        => source is IIndexedSource index
            ? index.PartialCounts(predicate, graph)
            : source.Match(null, predicate, null, graph).CountEach(predicate);

    /// <summary>The partial counts of a scan: one for each statement.</summary>
    public static IEnumerable<(Term Key, long Count)> CountEach(this IEnumerable<Quad> quads, Term? predicate)
        => quads.Select(quad => (predicate is null ? quad.Predicate : quad.Object, 1L));

    /// <inheritdoc cref="IIndexedSource.HashOf"/>
    public static int HashOf(this IQuadSource source, Term term)
        => source is IIndexedSource index ? index.HashOf(term) : term.GetHashCode();
}
