using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os.Access;

namespace QuilActors.Storage.Sparql;

/// <summary>The graphs as one user has them. The user's own is the default graph too, there with the files that the
/// user may list. A graph that may not be read is in no answer and no count.</summary>
/// <param name="checkTime">Called where much may be passed over before something is found.</param>
public sealed class UserGraphs(IQuadSource all, GraphRights rights, Action checkTime) : IQuadSource
{
    readonly ListedFiles _files = new(all, rights.Buckets, checkTime);

    public GraphRights Rights => rights;

    /// <summary>The name that a graph has in the shards, for the name that a user has for it.</summary>
    public static Term Stored(Term graph) => graph.Equals(GraphRights.Common) ? Term.DefaultGraph : graph;

    /// <summary>The named graphs but for the one that is the default graph too.</summary>
    public static IEnumerable<Term> Others(IQuadSource source, GraphRights? rights)
        => source.Graphs().Where(graph => !graph.Equals(rights?.Own));

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
    {
        if (graph.IsDefaultGraph)
        {
            return Match(subject, predicate, value, rights.Own).Select(static quad => quad with
            { Graph = Term.DefaultGraph }).Concat(_files.Match(subject, predicate, value));
        }
        return !rights.MayRead(graph) ? []
            : !Stored(graph).IsDefaultGraph ? all.Match(subject, predicate, value, graph)
            : InTime(all.Match(subject, predicate, value, Term.DefaultGraph)).Where(Statements.IsUsers)
                .Select(quad => quad with { Graph = graph });
    }

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
    {
        return !rights.MayReadOthers ? IfItHas(rights.Own)
            : InTime(all.Graphs(subject, predicate, value))
                .Where(graph => !Stored(graph).IsDefaultGraph && rights.MayRead(graph))
                .Concat(IfItHas(GraphRights.Common));

        IEnumerable<Term> IfItHas(Term graph) => Match(subject, predicate, value, graph).Take(1).Select(_ => graph);
    }

    // The index counts exactly in a named graph only: for the default graph it counts in all.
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

    IEnumerable<T> InTime<T>(IEnumerable<T> items)
    {
        foreach (var item in items)
        {
            checkTime();
            yield return item;
        }
    }
}
