using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Rewrites a filter that allows only listed terms as VALUES, which a join turns into lookups.</summary>
static class LookupFilters
{
    /// <summary>Null unless joining the result is equivalent to the filter.</summary>
    /// <param name="group">The group of the filter.</param>
    /// <param name="own">The variables that the group reads before it binds them.</param>
    public static ValuesPattern? Rewrite(Expression filter, GroupPattern group, Variables own)
    {
        var terms = new List<Term>();
        if (!TryList(filter, terms) || filter.Mentioned.ToArray() is not [var variable] || own.Has(variable))
            return null;
        // VALUES cannot move past an OPTIONAL, MINUS or BIND, and would multiply the rows before it.
        var parts = group.Parts.TakeWhile(part => part.IsJoined || terms.Count == 1);
        return parts.Any(part => part.Certain.Has(variable))
            ? new ValuesPattern([variable], [.. terms.Distinct().Select(static term => new Term?[] { term })])
            : null;
    }

    static bool TryList(Expression filter, List<Term> terms)
    {
        if (filter is not Call call)
            return false;
        return (call.Function.Name, call.Arguments) switch
        {
            ("||", _) => call.Arguments.All(one => TryList(one, terms)),
            ("=" or "SAMETERM" or "IN", [VariableUse, ..]) => call.Arguments.Skip(1).All(TryAdd),
            ("=" or "SAMETERM", [var first, VariableUse]) => TryAdd(first),
            _ => false,
        };

        // Only IRIs and strings are equal to no other term: 1 equals 1.0.
        bool TryAdd(Expression listed)
        {
            if (listed is not Constant { Term: var term }
                || !(call.Function.Name == "SAMETERM" || term.Kind == TermKind.Iri || term.IsText))
                return false;
            terms.Add(term);
            return true;
        }
    }
}
