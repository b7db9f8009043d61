using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>To /user/shards: asks for a shard's current atoms. Answer: its immutable <see cref="AtomMap"/>, without a
/// copy.</summary>
sealed record GetAtomMap(uint Shard);

/// <summary>Gives graph queries and updates access to /user/shards.</summary>
public sealed class RegionAtoms(IActorRef region, ShardPlacement placement) : IShardAtoms
{
    readonly ShardRoutes _routes = new(placement);

    internal Bytes32 App => _routes.Placement.App;

    public async Task SyncAsync() => Require<ShardsSynced>(await AskAsync(new SyncShards()));

    public async Task<GraphView> ViewAsync()
    {
        while (true)
        {
            var shards = _routes.Placement;
            var answers = await Task.WhenAll(shards.Numbers.Select(shard => AskAsync(new GetAtomMap(shard))));
            if (!Array.Exists(answers, _routes.Learn))
                return new GraphView(shards, [.. answers.Select(Require<AtomMap>)]);
        }
    }

    public async Task WriteAsync(IReadOnlyList<OpBody> ops)
    {
        if (await _routes.WriteAsync(ops, AskAsync) is { } failure)
            Require<Written>(failure);
    }

    /// <summary>Writes with timestamps in a range; see <see cref="WriteOps"/>.</summary>
    /// <returns>Null on success.</returns>
    internal async Task<RangePassed?> WriteBetweenAsync(IReadOnlyList<OpBody> ops, ulong after, ulong limit)
        => await _routes.WriteAsync(ops, AskAsync, after, limit) is { } failure ? Require<RangePassed>(failure) : null;

    static GraphException Away(string why) => new(GraphFault.Unavailable, why, "try again; see `quil status`");

    static T Require<T>(object answer) => answer switch
    {
        T wanted => wanted,
        ShardFailed { Fault: ShardFault.DiskFull } full
            => throw new GraphException(GraphFault.DiskFull, full.Reason, "free space on the node's disk"),
        _ => throw Away((answer as ShardFailed)?.Reason ?? "the shards are restarting"),
    };

    async Task<object> AskAsync(object question)
    {
        try
        {
            return await region.Ask<object>(question, Deadlines.Shards);
        }
        catch (AskTimeoutException)
        {
            throw Away("the shards did not answer in time");
        }
    }
}
