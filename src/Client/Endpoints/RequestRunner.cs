using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;
using QuilActors.Query;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Client.Endpoints;

/// <summary>Runs the requests to a graph in memory one at a time, each with its own budget.</summary>
sealed class RequestRunner : IDisposable
{
    readonly SemaphoreSlim _alone = new(1);

    public async Task<T> RunAsync<T>(
        QueryLimits limits, string? baseIri, Func<SparqlRequest, T> work, CancellationToken cancel)
    {
        await _alone.WaitAsync(cancel);
        try
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            end.CancelAfter(limits.Time);
            var budget = new QueryBudget(limits, end.Token);
            var now = new Instant(DateTime.UtcNow.Ticks);
            return await OwnThread.Run(() => work(new SparqlRequest(budget, now, new Random()) { Base = baseIri }));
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

    public void Dispose() => _alone.Dispose();
}
