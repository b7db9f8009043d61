using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Rdf;
using VDS.RDF.Nodes;
using VDS.RDF.Query.Expressions;

namespace QuilActors.Storage.Sparql.Values;

/// <summary>A term's ORDER BY key, parsed once. The order is: unbound, blank nodes, IRIs, numbers, times, booleans,
/// other literals.</summary>
/// <param name="Exact">Distinguishes values that are equal as doubles.</param>
readonly record struct SortKey(Term? Term, int Rank, double Near = 0, decimal Exact = 0)
{
    const int Numbers = 2, Times = 3, Truths = 4, Others = 5;

    public static SortKey Of(Term? term) => term switch
    {
        null => new SortKey(null, -1),
        { Kind: not TermKind.Literal } => new SortKey(term, (int)term.Kind),
        _ => (term.IsText ? null : Nodes.ValueOf(term)) switch
        {
            NumericNode number => new SortKey(term, Numbers, number.AsDouble(),
                number.NumericType <= SparqlNumericType.Decimal ? number.AsDecimal() : 0),
            DateTimeNode time => new SortKey(term, Times, 0, time.AsDateTime().Ticks),
            BooleanNode truth => new SortKey(term, Truths, truth.AsBoolean() ? 1 : 0),
            _ => new SortKey(term, Others),
        },
    };

    public int CompareTo(SortKey other)
    {
        var order = (Rank, Near, Exact).CompareTo((other.Rank, other.Near, other.Exact));
        return order != 0 || Rank is Numbers or Times or Truths || Term is not { } left || other.Term is not { } right
            ? order
            : left.Text != right.Text ? string.CompareOrdinal(left.Text, right.Text)
            : string.CompareOrdinal(left.Language + left.Datatype, right.Language + right.Datatype);
    }
}
