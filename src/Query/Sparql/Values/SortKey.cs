using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>A term's ORDER BY key, parsed once. The order is: unbound, blank nodes, IRIs, numbers, times, durations,
/// booleans, other literals.</summary>
/// <param name="Exact">Distinguishes values that are equal as doubles.</param>
readonly record struct SortKey(Term? Term, int Rank, double Near = 0, decimal Exact = 0)
{
    const int Numbers = 2, Times = 3, Durations = 4, Truths = 5, Others = 6;

    public static SortKey Of(Term? term) => term switch
    {
        null => new SortKey(null, -1),
        { Kind: not TermKind.Literal } => new SortKey(term, (int)term.Kind),
        { IsText: true } => new SortKey(term, Others),
        // 0.1 ties with 0.1e0, so that the next key decides. A double therefore counts as its shortest digits.
        _ when Numeric.Of(term) is { } number => new SortKey(term, Numbers, number.Near,
            number.IsExact ? number.Exact : number.Cast(NumericKind.Double)?.Cast(NumericKind.Decimal)?.Exact ?? 0),
        _ when Numeric.IsTooLarge(term) => Of(Term.Literal(term.Text, Xsd.Double)) with { Term = term },
        // All types with a year share one time line.
        _ when Moment.Of(term) is { } time
            => new SortKey(term, Times, time.Has(MomentFields.Year) ? 0 : (int)time.Fields, time.Utc),
        _ when Duration.Of(term) is { } duration => new SortKey(term, Durations, 0, duration.MeanSeconds),
        _ when Comparisons.BooleanOf(term) is { } truth => new SortKey(term, Truths, truth ? 1 : 0),
        _ => new SortKey(term, Others),
    };

    public int CompareTo(SortKey other)
    {
        var order = (Rank, Near, Exact).CompareTo((other.Rank, other.Near, other.Exact));
        return order != 0 || Rank is >= Numbers and < Others || Term is not { } left || other.Term is not { } right
            ? order
            : left.Text != right.Text ? Comparisons.ByCodePoint(left.Text, right.Text)
            : string.CompareOrdinal(left.Language + left.Datatype, right.Language + right.Datatype);
    }
}
