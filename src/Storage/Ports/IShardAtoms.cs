using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Ports;

/// <summary>The interface from queries and updates to a node's shards. Errors are
/// <see cref="GraphException"/>s.</summary>
interface IShardAtoms
{
    /// <summary>A read barrier: completes when this node has every write acknowledged anywhere before the
    /// call.</summary>
    Task SyncAsync();

    /// <summary>The current local state.</summary>
    Task<GraphView> ViewAsync();

    /// <summary>Writes one batch per shard, and completes when a majority has journalled them all.</summary>
    Task WriteAsync(IReadOnlyList<OpBody> ops);
}
