using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Query.Sparql.Requests;

/// <summary>The inputs of a query or update other than its text.</summary>
/// <param name="budget">Also covers parsing.</param>
/// <param name="now">The value of NOW().</param>
/// <param name="random">For RAND() and the labels of new blank nodes.</param>
sealed class SparqlRequest(QueryBudget budget, Instant now, Random random)
{
    public QueryBudget Budget => budget;

    /// <summary>The base for relative IRIs, unless the text declares one.</summary>
    public string? Base { get; init; }

    /// <summary>Overrides the dataset that the text names.</summary>
    public Dataset? Dataset { get; init; }

    public BlankNodes Blanks { get; } = new(random.GetHexString(20, lowercase: true));

    /// <summary>Valid IRIs and literals that replace the variables of these names, given without the <c>?</c>.
    /// </summary>
    internal Dictionary<string, Term> Parameters { get; set; } = [];

    internal Random Random { get; } = random;

    internal Term NowTerm => field ??= Term.OfTime(now.UnixMilliseconds);
}
