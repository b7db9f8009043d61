using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Greedy join ordering: the part with the smallest estimated fan-out runs next. Matches of constants are
/// counted in the index; those of bound variables are estimated.</summary>
/// <param name="graph">The graph to count in; null for all.</param>
sealed class JoinOrder(QueryRun run, Term? graph)
{
    /// <summary>The cap on counts; counting further would cost more than many queries do.</summary>
    public const int Many = 2000;

    // Rows for one subject and predicate, for one subject, for one object, and for a path from one node.
    const double PerProperty = 1, PerSubject = 8, PerObject = 16, PerWalk = 64;

    /// <summary>How many terms of a filter's list are looked up to estimate the whole list.</summary>
    const int Samples = 8;

    readonly Dictionary<Pattern, long> _counts = new(ReferenceEqualityComparer.Instance);
    readonly Dictionary<GraphPattern, JoinOrder> _inGraphs = new(ReferenceEqualityComparer.Instance);

    public long Count(TriplePattern triple)
    {
        if (_counts.TryGetValue(triple, out var count))
            return count;
        return _counts[triple] = graph is not null && RangesOf(triple) is { } ranges
            ? run.Source.MatchRanges(triple.Predicate.Term!, ranges, graph).Take(Many).Count()
            : Estimate(triple, run.Nothing);
    }

    /// <summary>Ranks a filter's list by the statements that it selects, since a few terms may match most of a
    /// graph.</summary>
    public void Weigh(ValuesPattern list, GroupPattern group)
    {
        if (list.Rows.Count < 2)
            return;
        var samples = list.Rows.Take(Samples).Select(values => Rows.With(run.Nothing, list.Columns, values)!).ToList();
        var each = group.Parts.OfType<TriplePattern>().Where(triple => triple.InScope.Has(list.Columns[0]))
            .Select(triple => samples.Average(row => Estimate(triple, row))).DefaultIfEmpty(1).Min();
        _counts[list] = (long)(Math.Max(1, each) * list.Rows.Count);
    }

    /// <summary>OPTIONAL, MINUS and BIND keep their places; the others move between them.</summary>
    public IEnumerable<Pattern> Of(IReadOnlyList<Pattern> parts, Variables bound)
    {
        for (var rest = parts.ToList(); rest.Count > 0;)
        {
            var free = rest.TakeWhile(static part => part.IsJoined).Count();
            var next = free < 2 ? 0 : Enumerable.Range(0, free).MinBy(place => Rank(rest[place], bound));
            yield return rest[next];
            bound |= rest[next].InScope;
            rest.RemoveAt(next);
        }
    }

    long Estimate(TriplePattern triple, Term?[] row)
    {
        run.Budget.CheckTime();
        return run.Source.Estimate(
            triple.Subject.In(row), triple.Predicate.In(row), triple.Object.In(row), graph, Many);
    }

    ValueRanges? RangesOf(TriplePattern triple)
        => triple is { Subject.Term: null, Predicate.Term: not null } ? run.Ranges.Of(triple) : null;

    JoinOrder Inside(GraphPattern named)
        => _inGraphs.TryGetValue(named, out var order) ? order : _inGraphs[named] = new JoinOrder(run, named.Name.Term);

    // A cross product comes last, unless it is with a single row.
    (bool IsProduct, double Rows) Rank(Pattern part, Variables bound)
    {
        var rows = RowsOf(part, bound);
        return (rows > 1 && (part.InScope & bound).IsEmpty, rows);
    }

    double RowsOf(Pattern part, Variables bound)
    {
        run.Budget.CheckTime();
        var isLinked = !(part.InScope & bound).IsEmpty;
        return part switch
        {
            TriplePattern or ValuesPattern when (part.InScope - bound).IsEmpty => 0,
            TriplePattern triple when isLinked && Knows(triple.Subject)
                => Knows(triple.Predicate) ? PerProperty : PerSubject,
            TriplePattern triple when isLinked && Knows(triple.Object) => PerObject,
            TriplePattern triple => Count(triple) is < Many and var few ? few
                : Many + (RangesOf(triple) is null ? triple.InScope.ToArray().Length : 0),
            PathPattern path => Knows(path.Subject) || Knows(path.Object) ? PerWalk : Many * PerWalk,
            ValuesPattern values => isLinked ? PerProperty
                : Math.Min(Many, _counts.TryGetValue(values, out var weight) ? weight : values.Rows.Count),
            SelectPattern select => isLinked ? PerProperty : Math.Min(Many, select.Limit ?? Many),
            UnionPattern union => union.Branches.Sum(branch => RowsOf(branch, bound)),
            GraphPattern inner => Inside(inner).RowsOf(inner.Group, bound),
            GroupPattern group => group.Parts.TakeWhile(static first => first.IsJoined)
                .Select(first => RowsOf(first, bound)).DefaultIfEmpty(1).Min(),
            _ => 1,
        };

        bool Knows(TermOrVariable place) => (place.Variables - bound).IsEmpty;
    }
}
