using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client.Endpoints;

/// <summary>Where SPARQL runs. A query sees all updates that ended before it began.</summary>
public interface ISparqlEndpoint : IDisposable
{
    /// <returns>Rows in the order of the columns; null for what is unbound.</returns>
    Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel);

    /// <returns>How many statements it inserted and deleted.</returns>
    Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel);
}
