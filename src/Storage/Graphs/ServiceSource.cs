using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Storage.Graphs;

/// <summary>Reads the service table; null if the services never started. May throw
/// <see cref="GraphException"/>.</summary>
delegate Task<TableView?> ReadServices();

/// <summary>Adds the service table to the default graph for one query. The table is loaded when a pattern could first
/// match it, blocking the query's thread.</summary>
sealed class ServiceSource(IQuadSource stored, ReadServices read, QueryBudget budget)
    : IQuadSource, IIndexedSource
{
    /// <summary>The service table has no index by object; one is built after this many scans.</summary>
    const int ScansMax = 8;
    const int CheckMs = 50;

    readonly Dictionary<Term, (int Scans, ILookup<Term, Quad>? Order)> _byValue = [];
    Task<TableView?>? _table;

    /// <summary>Adds the services only to an unrestricted source, never to one that hides anything.</summary>
    public static IQuadSource Beside(IQuadSource stored, ReadServices? read, QueryBudget budget)
        => stored is IndexSnapshot && read is not null ? new ServiceSource(stored, read, budget) : stored;

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value, Term graph)
        => graph.IsDefaultGraph && TableView.MayMatch(subject, predicate, value)
            ? stored.Match(subject, predicate, value, graph).Concat(OfTable(subject, predicate, value))
            : stored.Match(subject, predicate, value, graph);

    public IEnumerable<Term> Graphs(Term? subject = null, Term? predicate = null, Term? value = null)
        => stored.Graphs(subject, predicate, value);

    // If stored statements match, another pattern may bind the subject and the table may never need loading.
    public long Estimate(Term? subject, Term? predicate, Term? value, Term? graph, int enough)
    {
        var count = stored.Estimate(subject, predicate, value, graph, enough);
        return graph is { IsDefaultGraph: true } && (count == 0 || _table is not null)
            && TableView.MayMatch(subject, predicate, value)
            ? count + (Table()?.Estimate(subject, predicate, value) ?? 0) : count;
    }

    IEnumerable<Quad> IIndexedSource.MatchRanges(Term predicate, ValueRanges ranges, Term graph)
        => stored.MatchRanges(predicate, ranges, graph).Concat(ScanTable(predicate, graph));

    IEnumerable<(Term Key, long Count)> IIndexedSource.PartialCounts(Term? predicate, Term graph)
        => stored.PartialCounts(predicate, graph).Concat(ScanTable(predicate, graph).CountEach(predicate));

    int IIndexedSource.HashOf(Term term) => stored.HashOf(term);

    IEnumerable<Quad> ScanTable(Term? predicate, Term graph)
        => graph.IsDefaultGraph && TableView.MayMatch(null, predicate, null) ? OfTable(null, predicate, null) : [];

    IEnumerable<Quad> OfTable(Term? subject, Term? predicate, Term? value)
    {
        if (Table() is not { } table)
            yield break;
        foreach (var quad in subject is null && value is not null && OrderOf(table, predicate) is { } order
            ? order[value] : table.Match(subject, predicate, value, budget.CheckTime))
            yield return quad;
    }

    ILookup<Term, Quad>? OrderOf(TableView table, Term? predicate)
    {
        if (RdfNames.Type.Equals(predicate))
            return null;
        var key = predicate ?? Term.DefaultGraph;
        var (scans, order) = _byValue.GetValueOrDefault(key);
        order ??= scans < ScansMax ? null : table.Match(null, predicate, null, budget.CheckTime).ToLookup(quad =>
        {
            budget.Hold(quad.Subject.Bytes + quad.Object.Bytes);
            return quad.Object;
        });
        _byValue[key] = (scans + 1, order);
        return order;
    }

    TableView? Table()
    {
        _table ??= read();
#pragma warning disable VSTHRD002 // A query has a thread of its own, and its steps cannot await.
        while (!_table.IsCompleted && Task.WaitAny([_table], CheckMs) < 0)
            budget.CheckTime();
        return _table.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }
}
