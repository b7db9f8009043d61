using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Ports;

/// <summary>Evaluates an update on a snapshot. It runs again after a conflict.</summary>
delegate Task<WriteSet> PrepareWrites(GraphView view);

/// <summary>Strictly serializable access to the graphs. The function <c>synced</c> does a quorum read of the shards and
/// returns their local state. Errors are <see cref="GraphException"/>s.</summary>
interface IGraphTransactions
{
    /// <summary>The state after some transaction, no older than any that committed before the call.</summary>
    Task<GraphView> SnapshotAsync(Func<Task<GraphView>> synced);

    /// <summary>Completes when the write set that was prepared last is committed.</summary>
    Task RunAsync(Func<Task<GraphView>> synced, PrepareWrites prepare, CancellationToken cancel);
}
