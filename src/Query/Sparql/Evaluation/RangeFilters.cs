using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Pushes comparisons with constant numbers and times down to triple patterns, as ranges of their objects. A
/// range may include values that fail the comparison, so the filter is still evaluated.</summary>
sealed class RangeFilters(QueryRun run)
{
    readonly Dictionary<TriplePattern, ValueRanges> _ranges = new(ReferenceEqualityComparer.Instance);
    readonly HashSet<GroupPattern> _pushed = new(ReferenceEqualityComparer.Instance);

    /// <summary>Null if any object may contribute to the result.</summary>
    public ValueRanges? Of(TriplePattern triple) => _ranges.GetValueOrDefault(triple);

    /// <summary>Pushes down the filters of a group and of the groups that it joins.</summary>
    public void Push(GroupPattern group)
    {
        if (!_pushed.Add(group))
            return;
        foreach (var inner in JoinedGroups(group))
            Push(inner);
        if (group.Filters.Count == 0)
            return;
        foreach (var triples in JoinedTriples(group).Where(static triple => triple.Object.Term is null)
            .GroupBy(static triple => triple.Object.Variable))
        {
            if (OfAll(group.Filters, triples.Key) is not { } ranges)
                continue;
            foreach (var triple in triples)
                _ranges[triple] = ranges.Intersect(Of(triple));
        }
    }

    // Excludes OPTIONAL, MINUS and subqueries, where dropping a match could add a solution.
    static IEnumerable<GroupPattern> JoinedGroups(GroupPattern group)
        => group.Parts.OfType<GroupPattern>()
            .Concat(group.Parts.OfType<GraphPattern>().Select(static named => named.Group))
            .Concat(group.Parts.OfType<UnionPattern>().SelectMany(static union => union.Branches));

    static List<TriplePattern> JoinedTriples(GroupPattern group)
        => [.. group.Parts.OfType<TriplePattern>(), .. JoinedGroups(group).SelectMany(JoinedTriples)];

    static bool IsConstant(Expression expression) => expression is Constant
        || (expression is Call call && IsPure(call.Function) && call.Arguments.All(IsConstant));

    // An extension function may read the active graph.
    static bool IsPure(Function function) => !function.IsRandom
        && (!function.Name.Contains(':', StringComparison.Ordinal)
            || function.Name.StartsWith(Xsd.Prefix, StringComparison.Ordinal));

    static ValueRanges? OfAny(IEnumerable<ValueRanges?> alternatives)
    {
        var all = alternatives.ToList();
        return all.Contains(null) ? null : ValueRanges.Union(all.OfType<ValueRanges>());
    }

    ValueRanges? OfAll(IEnumerable<Expression> conditions, int variable)
        => conditions.Aggregate(default(ValueRanges), (all, one) => Allowed(one, variable)?.Intersect(all) ?? all);

    /// <summary>Includes every value of the variable for which the condition can be true; null for all.</summary>
    ValueRanges? Allowed(Expression condition, int variable)
    {
        run.Budget.CheckTime();
        if (condition is not Call call || !call.Mentioned.Has(variable))
            return null;
        return (call.Function.Name, call.Arguments) switch
        {
            ("&&", _) => OfAll(call.Arguments, variable),
            ("||", _) => OfAny(call.Arguments.Select(one => Allowed(one, variable))),
            ("IN", [VariableUse, ..]) => OfAny(call.Arguments.Skip(1).Select(one => Compared("=", one))),
            ("=" or "<" or "<=" or ">" or ">=", [VariableUse, var limit]) => Compared(call.Function.Name, limit),
            ("=", [var limit, VariableUse]) => Compared("=", limit),
            ("<" or "<=", [var limit, VariableUse]) => Compared(">", limit),
            (">" or ">=", [var limit, VariableUse]) => Compared("<", limit),
            _ => null,
        };
    }

    ValueRanges? Compared(string sign, Expression limit)
    {
        if (!IsConstant(limit) || run.Top.Value(limit, run.Nothing) is not { } term
            || OrderedValue.Of(term) is not { } value)
            return null;
        // A comparison with an xsd:float rounds the other side, which is either the stored value or the limit.
        var (low, high) = term.Datatype == Xsd.Float ? (value.Low, value.High) : (value.Near, value.Near);
        var range = ValueRanges.Between(value.Family,
            sign[0] == '<' ? double.NegativeInfinity : low, sign[0] == '>' ? double.PositiveInfinity : high);
        return value.Family == ValueFamily.Number
            ? ValueRanges.Union([range, ValueRanges.Between(value.Family, (float)value.Near, (float)value.Near)])
            : range;
    }
}
