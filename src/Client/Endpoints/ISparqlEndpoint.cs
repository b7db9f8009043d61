using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client.Endpoints;

/// <summary>Executes SPARQL. A query sees every update that completed before the query began.</summary>
public interface ISparqlEndpoint : IDisposable
{
    /// <returns>The rows, each with its values in column order; null for an unbound variable.</returns>
    Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel);

    /// <returns>How many statements it inserted and deleted.</returns>
    Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel);
}
