using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Storage.Graphs;

/// <summary>Answers oblivious lookups in graphs. Each message runs as a query of its user, with a query's permissions
/// and budgets. The first message of a lookup rebuilds the table if its records may have changed.</summary>
sealed class GraphLookups(TimeProvider time) : IDisposable
{
    /// <summary>After more changes in the whole database, a table is rebuilt without examining the rest.</summary>
    const int ChangesMax = 100_000;

    static readonly TimeSpan ExpiryInterval = TimeSpan.FromMinutes(1);

    readonly TableCache<GraphView> _tables = new(new TableCacheLimits());

    /// <summary>One place per scope, so that concurrent lookups wait for a single build.</summary>
    readonly UserShares _builders = new(1);

    readonly long _started = time.GetTimestamp();
    ITimer? _expiry;

    Instant Now => new(time.GetElapsedTime(_started).Ticks);

    /// <param name="turn">The admitted request.</param>
    /// <param name="user">Who is charged for the memory of a new table.</param>
    /// <param name="asked">The scope as the user names it.</param>
    /// <param name="message">The client's request.</param>
    /// <param name="cancel">Cancelled when the caller abandons the request.</param>
    public async Task<byte[]> AnswerAsync(
        QueryContext turn, string user, LookupScope asked, byte[] message, CancellationToken cancel)
    {
        var scope = asked with { Graph = Authorize(asked.Graph, await turn.RightsAsync()) };
        var request = PageRequest.Parse(message);
        if (request.Kind != RequestKind.Hello)
            return await turn.ComputeAsync(() => Find(scope, request.Table)?.Answer(request) ?? PageRequest.Stale());
        using var alone = await _builders.EnterAsync(scope.Key, cancel);
        var budget = turn.Request().Budget;
        var table = await turn.ReadUnrestrictedAsync((source, view) => Refresh(scope, user, source, view, budget));
        return table.Answer(request);
    }

    public void Dispose()
    {
        lock (_tables)
            _expiry?.Dispose();
    }

    /// <summary>Returns the graph's stored name. A refusal depends on policies alone, not on what is stored.</summary>
    static Term Authorize(Term graph, GraphRights? rights)
    {
        if (rights is null)
            return graph;
        var named = graph.IsDefaultGraph ? rights.Own : graph;
        return rights.MayRead(named) ? UserGraphs.Stored(named) : throw new GraphException(GraphFault.Denied,
            $"this key lacks {GraphRights.Read} on {GraphRights.ArnFront}{GraphException.Excerpt(named.Text, 200)}",
            "an admin can allow it; see `quil access allow --help`");
    }

    static bool MayDiffer(LookupScope scope, GraphView earlier, GraphView view, QueryBudget budget)
    {
        if (!view.Placement.Equals(earlier.Placement))
            return true;
        foreach (var (count, change) in view.Since(earlier).Index())
        {
            budget.CheckTime();
            if (count == ChangesMax
                || (Statements.Read(change.Statement.Span) is { } quad && GraphRecords.Affects(quad, scope)))
                return true;
        }
        return false;
    }

    PageTable Refresh(LookupScope scope, string user, IQuadSource source, GraphView view, QueryBudget budget)
    {
        var table = Newest(scope) is { } kept && !MayDiffer(scope, kept.State, view, budget)
            ? kept.Table
            : Build(scope, source, budget);
        lock (_tables)
        {
            _tables.Put(scope, table, view, user, Now);
            _expiry ??= time.CreateTimer(_ => Expire(), null, ExpiryInterval, ExpiryInterval);
        }
        return table;
    }

    static PageTable Build(LookupScope scope, IQuadSource source, QueryBudget budget)
    {
        try
        {
            return GraphRecords.Build(source, scope, budget.Spend);
        }
        catch (GraphException over) when (over.Budget is { } name)
        {
            throw new GraphException(over.Fault, $"building the table for oblivious lookups is {over.Message}",
                $"divide the data among several graphs or stores, or raise quil.hg.query.{name}")
            { Budget = name };
        }
    }

    (PageTable Table, GraphView State)? Newest(LookupScope scope)
    {
        lock (_tables)
            return _tables.Newest(scope);
    }

    PageTable? Find(LookupScope scope, Bytes32 id)
    {
        lock (_tables)
            return _tables.Use(scope, id);
    }

    void Expire()
    {
        lock (_tables)
        {
            _tables.Expire(Now);
            if (!_tables.IsEmpty)
                return;
            _expiry?.Dispose();
            _expiry = null;
        }
    }
}
