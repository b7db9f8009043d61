using Akka.Actor;
using QuilActors.Actors.Graphs;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Reads and changes graphs through a node's <see cref="GraphTransactions"/>. It bypasses the index and the
/// SPARQL engine, which need real threads.</summary>
sealed class GraphClient(Cluster cluster, ShardPlacement placement)
{
    public const string Retried = "transaction-retried", Overlaid = "transaction-read-from-log";

    readonly Dictionary<SimNode, Session> _sessions = [];
    readonly SimRandom _sizes = cluster.World.Stream("transaction-parts");

    /// <summary>Inserts without a transaction, as a bulk load does.</summary>
    public async Task<bool> LoadAsync(SimNode node, IEnumerable<Quad> quads) => await RunAsync(node, async session =>
    {
        var view = await session.SyncedViewAsync();
        await session.Shards.WriteAsync([.. quads.SelectMany(view.Insert)]);
        return view;
    }) is not null;

    /// <returns>Null if the read failed.</returns>
    public async Task<List<Quad>?> ReadAsync(SimNode node) => await RunAsync(node, async session =>
    {
        var view = await session.Transactions.SnapshotAsync(session.SyncedViewAsync);
        var quads = QuadsOf(view);
        if (!view.Overlay.IsEmpty && !quads.ToHashSet().SetEquals(QuadsOf(view.With(WriteOverlay.Empty))))
            cluster.World.Hit(Overlaid);
        return quads;
    }) as List<Quad>;

    /// <returns>The inserted statements; null if the outcome is unknown.</returns>
    public async Task<Quad[]?> UpdateAsync(SimNode node, Func<List<Quad>, (Quad[] Deleted, Quad[] Inserted)> change)
        => await RunAsync(node, async session =>
        {
            Quad[]? written = null;
            await session.Transactions.RunAsync(session.SyncedViewAsync, view =>
            {
                if (written is not null)
                    cluster.World.Hit(Retried);
                var (deleted, inserted) = change(QuadsOf(view));
                written = inserted;
                return Task.FromResult(InParts(
                    inserted.Select(view.Insert).Concat(deleted.Select(view.Delete)).Select(StatementWrite.Of)));
            }, CancellationToken.None);
            return written;
        }) as Quad[];

    static List<Quad> QuadsOf(GraphView view) => [.. Enumerable.Range(0, view.Shards.Count).SelectMany(view.All)
        .Select(static body => Statements.Read(body.Span)).OfType<Quad>()];

    /// <summary>Divides some write sets into several parts, as if they were large.</summary>
    WriteSet InParts(IEnumerable<StatementWrite> writes)
        => (_sizes.Chance(0.3) ? WriteSet.Of(writes, partBytes: 100) : WriteSet.Of(writes))!;

    Task<object?> RunAsync(SimNode node, Func<Session, Task<object?>> request) => cluster.RunAsync(node, async actors =>
    {
        var system = node.System!;
        if (!_sessions.TryGetValue(node, out var session) || session.Process != system)
        {
            var shards = new RegionAtoms(actors.Shards, placement);
            var owners = cluster.World.Stream(cluster.NewName("transaction-owners-"));
            session = new Session(system, shards, new GraphTransactions(system, shards, actors.Files, owners.Bytes));
            _sessions[node] = session;
        }
        try
        {
            return await request(session);
        }
        catch (GraphException)
        {
            return null;
        }
    });

    sealed record Session(ActorSystem Process, RegionAtoms Shards, GraphTransactions Transactions)
    {
        public async Task<GraphView> SyncedViewAsync()
        {
            await Shards.SyncAsync();
            return await Shards.ViewAsync();
        }
    }
}
