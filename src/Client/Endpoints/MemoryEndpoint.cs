using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;
using QuilActors.Protocols.Oblivious;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Client.Endpoints;

/// <summary>An in-memory SPARQL endpoint with a node's query engine and budgets. It runs one request at a
/// time.</summary>
public sealed class MemoryEndpoint(QueryLimits limits) : ISparqlEndpoint, ILookupEndpoint
{
    readonly QuadSet _quads = new();
    readonly Dictionary<LookupScope, PageTable> _tables = [];
    readonly HashSet<LookupScope> _current = [];
    readonly RequestRunner _runner = new();

    public Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel)
        => RunAsync(request => new ParsedQuery(query, request).Select(_quads).ToList(), cancel);

    public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel)
        => RunAsync(request =>
        {
            var changes = new Update(update, request).Run(_quads);
            var (inserted, deleted) = (changes.Inserted.ToList(), changes.Deleted.Where(_quads.Contains).ToList());
            _current.Clear();
            inserted.ForEach(_quads.Add);
            deleted.ForEach(_quads.Remove);
            return ((long)inserted.Count, (long)deleted.Count);
        }, cancel);

    Task<byte[]> ILookupEndpoint.ExchangeAsync(LookupScope scope, byte[] request, CancellationToken cancel)
        => RunAsync(context =>
        {
            var parsed = PageRequest.Parse(request);
            if (parsed.Kind == RequestKind.Hello && !_current.Contains(scope))
            {
                _tables[scope] = GraphRecords.Build(_quads, scope, context.Budget.Spend);
                _current.Add(scope);
            }
            return _tables[scope].Answer(parsed);
        }, cancel);

    public void Dispose() => _runner.Dispose();

    Task<T> RunAsync<T>(Func<SparqlRequest, T> work, CancellationToken cancel)
        => _runner.RunAsync(limits, null, work, cancel);
}
