using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;

namespace QuilActors.Query.Sparql;

/// <summary>One user's access-controlled view of the graphs. The default graph is the user's own graph plus the files
/// that the user may list. Unreadable graphs affect no result or count.</summary>
/// <param name="checkTime">Called in loops that may skip many statements.</param>
sealed class UserGraphs(IQuadSource all, GraphRights rights, Action checkTime) : IQuadSource, IIndexedSource
{
    readonly ListedFiles _files = new(all, rights.Buckets, checkTime);

    public GraphRights Rights => rights;

    /// <summary>Maps a user-visible graph name to its stored name.</summary>
    public static Term Stored(Term graph) => graph.Equals(GraphRights.Common) ? Term.DefaultGraph : graph;

    /// <summary>The named graphs, except the one that also serves as the default graph.</summary>
    public static IEnumerable<Term> Others(IQuadSource source, GraphRights? rights)
        => source.Graphs().Where(graph => !graph.Equals(rights?.Own));

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
    {
        var quads = Readable(graph, stored => all.Match(subject, predicate, value, stored));
        return graph.IsDefaultGraph ? quads.Concat(_files.Match(subject, predicate, value)) : quads;
    }

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
    {
        return !rights.MayReadOthers ? IfItHas(rights.Own)
            : InTime(all.Graphs(subject, predicate, value))
                .Where(graph => !Stored(graph).IsDefaultGraph && rights.MayRead(graph))
                .Concat(IfItHas(GraphRights.Common));

        IEnumerable<Term> IfItHas(Term graph) => Match(subject, predicate, value, graph).Take(1).Select(_ => graph);
    }

    // The index counts exactly only in a named graph; its estimate for the default graph covers all graphs.
    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
    {
        if (graph is null)
        {
            var count = 0L;
            foreach (var one in subject is null ? Graphs() : Graphs(subject, predicate, value))
            {
                if ((count += Estimate(subject, predicate, value, one, enough)) >= enough)
                    return enough;
            }
            return count;
        }
        return graph.IsDefaultGraph ? Math.Min(enough, Estimate(subject, predicate, value, rights.Own, enough)
                + _files.Match(subject, predicate, value).Take(enough).Count())
            : Stored(graph).IsDefaultGraph ? Match(subject, predicate, value, graph).Take(enough).Count()
            : rights.MayRead(graph) ? all.Estimate(subject, predicate, value, graph, enough)
            : 0;
    }

    IEnumerable<Quad> IIndexedSource.MatchRanges(Term predicate, ValueRanges ranges, Term graph)
    {
        var quads = Readable(graph, stored => all.MatchRanges(predicate, ranges, stored));
        return graph.IsDefaultGraph ? quads.Concat(_files.Match(null, predicate, null)) : quads;
    }

    IEnumerable<(Term Key, long Count)> IIndexedSource.PartialCounts(Term? predicate, Term graph)
    {
        if (graph.IsDefaultGraph)
        {
            return IndexedSources.PartialCounts(this, predicate, rights.Own)
                .Concat(_files.Match(null, predicate, null).CountEach(predicate));
        }
        return rights.MayRead(graph) && !Stored(graph).IsDefaultGraph
            ? all.PartialCounts(predicate, graph)
            : Match(null, predicate, null, graph).CountEach(predicate);
    }

    int IIndexedSource.HashOf(Term term) => all.HashOf(term);

    /// <param name="match">Finds statements in a graph, given its stored name.</param>
    IEnumerable<Quad> Readable(Term graph, Func<Term, IEnumerable<Quad>> match)
    {
        if (graph.IsDefaultGraph)
            return Readable(rights.Own, match).Select(static quad => quad with { Graph = Term.DefaultGraph });
        return !rights.MayRead(graph) ? []
            : !Stored(graph).IsDefaultGraph ? match(graph)
            : InTime(match(Term.DefaultGraph)).Where(Statements.IsUsers).Select(quad => quad with { Graph = graph });
    }

    IEnumerable<T> InTime<T>(IEnumerable<T> items)
    {
        foreach (var item in items)
        {
            checkTime();
            yield return item;
        }
    }
}
