using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Requests;

/// <summary>A request's RDF dataset, from FROM, FROM NAMED, USING or the protocol parameters.</summary>
/// <param name="Default">Merged into its default graph.</param>
/// <param name="Named">What GRAPH may name; null for all.</param>
sealed record Dataset(IReadOnlyList<Term> Default, IReadOnlyList<Term>? Named)
{
    public static Dataset Whole { get; } = new([Term.DefaultGraph], null);

    /// <summary>Null where no graph is named.</summary>
    public static Dataset? Of(IEnumerable<Term> merged, IEnumerable<Term> named)
        => new Dataset([.. merged.Distinct()], [.. named.Distinct()]) is not ([], []) and var chosen ? chosen : null;
}
