using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Selects the graphs that a GRAPH pattern visits for a row. There may be millions, and few of them mention a
/// given node.</summary>
sealed class GraphCandidates(QueryRun run, GraphPattern pattern)
{
    /// <summary>Up to this many graphs of FROM NAMED are visited without asking the index.</summary>
    const int ListedMax = 8;

    public IEnumerable<Term> For(Term?[] row)
    {
        if (pattern.Name.In(row) is { } name)
            return IsNamedGraph(name) ? [name] : [];
        if (run.Named is { Count: <= ListedMax } || Probes(pattern.Group, row) is not { } probes)
            return run.Named ?? run.Source.Graphs();
        var graphs = probes is [var only] ? GraphsOf(only) : PathWalk.Reach(run.Budget, probes.SelectMany(GraphsOf));
        return graphs.Where(graph =>
        {
            run.Budget.CheckTime();
            return run.NamedSet?.Contains(graph) ?? true;
        });
    }

    /// <summary>Lookups of which one matches in each graph where the part has a solution; null if unknown.</summary>
    static Probe[]? Probes(Pattern part, Term?[] row) => part switch
    {
        TriplePattern triple when (triple.Subject.In(row) ?? triple.Object.In(row)) is not null
            => [ProbeOf(triple, row)],
        PathPattern path => Best([ProbesAt(path.Subject, path, row), ProbesAt(path.Object, path, row)]),
        GroupPattern group => Best(group.Parts.Select(inner => Probes(inner, row))),
        UnionPattern union when union.Branches.Select(branch => Probes(branch, row)).ToList() is var all
            && !all.Contains(null) => [.. all.SelectMany(static probes => probes!)],
        _ => null,
    };

    static Probe ProbeOf(TriplePattern triple, Term?[] row)
    {
        var (subject, predicate, value) = (triple.Subject.In(row), triple.Predicate.In(row), triple.Object.In(row));
        var (bySubject, byObject) = (Rank(triple.Subject, row), Rank(triple.Object, row));
        var rank = 2 * Math.Max(bySubject, byObject) + (subject is null ? 0 : 1);
        // Across graphs, no index combines a subject and an object without a predicate.
        return new Probe(predicate is null && byObject > bySubject ? null : subject, predicate, value, rank);
    }

    // A path of length zero may match in a graph that lacks the node.
    static Probe[]? ProbesAt(TermOrVariable end, PathPattern path, Term?[] row)
        => end.In(row) is { } node && !PathWalk.MayBeEmpty(path.Path)
            ? [new Probe(node, null, null, 2 * Rank(end, row)), new Probe(null, null, node, 2 * Rank(end, row))]
            : null;

    // A constant selects the same graphs for every row, so a value from the row ranks higher.
    static int Rank(TermOrVariable place, Term?[] row) => place.Term is not null ? 1 : place.In(row) is null ? 0 : 2;

    static Probe[]? Best(IEnumerable<Probe[]?> choices)
        => choices.OfType<Probe[]>().MaxBy(static probes => probes.Min(static probe => probe.Rank));

    bool IsNamedGraph(Term name) => run.NamedSet?.Contains(name)
        ?? (pattern.Group.Parts.Any(static part => part is TriplePattern) || run.Source.Has(name));

    IEnumerable<Term> GraphsOf(Probe probe) => run.Source.Graphs(probe.Subject, probe.Predicate, probe.Object);

    readonly record struct Probe(Term? Subject, Term? Predicate, Term? Object, int Rank);
}
