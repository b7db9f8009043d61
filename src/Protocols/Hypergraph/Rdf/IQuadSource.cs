namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>An RDF dataset that does not change during a query. A null term is a wildcard. A named graph exists while
/// it has a statement.</summary>
interface IQuadSource
{
    IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph);

    /// <summary>The named graphs that have such a triple, each once.</summary>
    IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null);

    /// <summary>About how many match; it may stop counting at <paramref name="enough"/>.</summary>
    /// <param name="graph">Null for all.</param>
    long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough);
}

static class QuadSources
{
    public static IEnumerable<Quad> All(this IQuadSource source, Term graph) => source.Match(null, null, null, graph);

    public static IEnumerable<Quad> All(this IQuadSource source)
        => source.Graphs().Prepend(Term.DefaultGraph).SelectMany(source.All);

    public static bool Has(this IQuadSource source, Term graph) => graph.IsDefaultGraph || source.All(graph).Any();
}
