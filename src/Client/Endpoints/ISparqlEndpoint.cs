using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client.Endpoints;

/// <summary>Executes SPARQL. A query sees every update that completed before the query began.</summary>
public interface ISparqlEndpoint : IDisposable
{
    /// <returns>The rows, each with its values in column order; null for an unbound variable.</returns>
    Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel);

    /// <returns>How many statements it inserted and deleted.</returns>
    Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel);

    /// <summary>Like <see cref="UpdateAsync"/>, but fails unless the update runs as a serializable transaction. The
    /// default suits an endpoint whose updates always do.</summary>
    Task<(long Inserted, long Deleted)> UpdateAtomicallyAsync(string update, CancellationToken cancel)
        => UpdateAsync(update, cancel);
}
