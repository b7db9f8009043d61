using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql;

/// <summary>An update's write set, overlaid on the stored graphs. Nothing is stored until the whole update has
/// succeeded. Over <see cref="UserGraphs"/>, every change needs permission, even if it has no effect.</summary>
sealed class Changes(IQuadSource before, QueryBudget budget) : IQuadSource, IIndexedSource
{
    readonly QuadSet _inserted = new();
    readonly HashSet<Quad> _deleted = [];
    readonly HashSet<(Term Subject, Term Graph)> _forgotten = [];

    // Only the names are kept, so a graph of any size can be dropped.
    readonly HashSet<Term> _cleared = [];

    /// <summary>Null for unrestricted access.</summary>
    public GraphRights? Rights { get; } = (before as UserGraphs)?.Rights;

    /// <summary>Refuses what the graph's storage would not take.</summary>
    internal Action<Quad> RequireStorable { get; init; } = Statements.RequireStorable;

    /// <summary>Includes statements that already existed, since their original write may not have reached a
    /// majority.</summary>
    public IEnumerable<Quad> Inserted => AsStored(_inserted.Quads);

    public IEnumerable<Quad> Deleted => AsStored(_deleted.Where(quad => !_cleared.Contains(quad.Graph))
        .Concat(_cleared.SelectMany(before.All).Where(Statements.IsUsers)).Where(quad => !_inserted.Contains(quad)));

    /// <exception cref="GraphException">It cannot be stored, or exceeds the budget.</exception>
    public void Insert(Quad quad)
    {
        quad = quad with { Graph = Writable(quad.Graph, deletes: false) };
        RequireStorable(quad);
        Hold(quad);
        _inserted.Add(quad);
    }

    /// <summary>Skips system statements about files instead of failing, so that a delete-all succeeds.</summary>
    public void Delete(Quad quad)
    {
        quad = quad with { Graph = Writable(quad.Graph, deletes: true) };
        Hold(quad);
        _inserted.Remove(quad);
        if (Statements.IsUsers(quad))
            _deleted.Add(quad);
    }

    /// <summary>Deletes the pre-existing statements about a subject, and about its parts if it is a document.</summary>
    public void Forget(Term subject, Term graph)
    {
        graph = Writable(graph, deletes: true);
        var left = new Stack<Term>([subject]);
        while (left.TryPop(out var next))
        {
            if (!_forgotten.Add((next, graph)))
                continue;
            foreach (var quad in before.Match(next, null, null, graph).Where(Statements.IsUsers))
            {
                Hold(quad);
                _deleted.Add(quad);
                if (DataNames.IsPart(quad.Object, next))
                    left.Push(quad.Object);
            }
        }
    }

    public void Clear(IEnumerable<Term> graphs)
    {
        var cleared = graphs.Select(graph => Writable(graph, deletes: true)).ToHashSet();
        foreach (var quad in _inserted.Quads.Where(quad => cleared.Contains(quad.Graph)).ToList())
            _inserted.Remove(quad);
        _cleared.UnionWith(cleared);
    }

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
    {
        var named = Named(graph);
        return before.Match(subject, predicate, value, graph).Where(quad => IsUntouched(quad with { Graph = named }))
            .Concat(_inserted.Match(subject, predicate, value, named));
    }

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
        => before.Graphs(subject, predicate, value).Union(_inserted.Graphs(subject, predicate, value))
            .Where(graph => Match(subject, predicate, value, graph).Any());

    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
        => before.Estimate(subject, predicate, value, graph, enough)
            + _inserted.Estimate(subject, predicate, value, graph is null ? null : Named(graph), enough);

    /// <summary>Checks write permission and returns the graph's canonical name.</summary>
    /// <exception cref="GraphException">The change is not permitted.</exception>
    public Term Writable(Term graph, bool deletes)
    {
        Rights?.RequireWrite(Named(graph), deletes);
        return Named(graph);
    }

    IEnumerable<Quad> IIndexedSource.MatchRanges(Term predicate, ValueRanges ranges, Term graph)
        => before.MatchRanges(predicate, ranges, graph).Where(quad => IsUntouched(quad with { Graph = Named(graph) }))
            .Concat(_inserted.Match(null, predicate, null, Named(graph)));

    IEnumerable<(Term Key, long Count)> IIndexedSource.PartialCounts(Term? predicate, Term graph)
        => Match(null, predicate, null, graph).CountEach(predicate);

    int IIndexedSource.HashOf(Term term) => before.HashOf(term);

    Term Named(Term graph) => graph.IsDefaultGraph && Rights is not null ? Rights.Own : graph;

    IEnumerable<Quad> AsStored(IEnumerable<Quad> quads)
        => Rights is null ? quads : quads.Select(static quad => quad with { Graph = UserGraphs.Stored(quad.Graph) });

    void Hold(Quad quad)
    {
        budget.CheckTime();
        budget.Hold(quad.Bytes);
    }

    bool IsUntouched(Quad quad)
    {
        budget.CheckTime();
        return !_inserted.Contains(quad) && !_deleted.Contains(quad)
            && !(_cleared.Contains(quad.Graph) && Statements.IsUsers(quad));
    }
}
