using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Sparql;

namespace QuilActors.Client.Endpoints;

/// <summary>An in-memory SPARQL endpoint with a node's query engine and budgets. It runs one request at a
/// time.</summary>
public sealed class MemoryEndpoint(QueryLimits limits) : ISparqlEndpoint
{
    readonly QuadSet _quads = new();
    readonly SemaphoreSlim _alone = new(1);

    public Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel)
        => RunAsync(request => new Query(query, request).Select(_quads).ToList(), cancel);

    public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel)
        => RunAsync(request =>
        {
            var changes = new Update(update, request).Run(_quads);
            var (inserted, deleted) = (changes.Inserted.ToList(), changes.Deleted.Where(_quads.Contains).ToList());
            inserted.ForEach(_quads.Add);
            deleted.ForEach(_quads.Remove);
            return ((long)inserted.Count, (long)deleted.Count);
        }, cancel);

    public void Dispose() => _alone.Dispose();

    async Task<T> RunAsync<T>(Func<SparqlRequest, T> work, CancellationToken cancel)
    {
        await _alone.WaitAsync(cancel);
        try
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            end.CancelAfter(limits.Time);
            var request = new SparqlRequest(
                new QueryBudget(limits, end.Token), new Instant(DateTime.UtcNow.Ticks), new Random());
            return await OwnThread.Run(() => work(request));
        }
        catch (GraphException over) when (over.Fault == GraphFault.Time && cancel.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancel);
        }
        finally
        {
            _alone.Release();
        }
    }
}
