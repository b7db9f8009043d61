using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>To /user/shards: asks for a shard's current atoms. Answer: its immutable <see cref="AtomMap"/>, without a
/// copy.</summary>
sealed record GetAtomMap(uint Shard) : IShardRequest<AtomMap>;

/// <summary>Gives graph queries and updates access to /user/shards.</summary>
sealed class RegionAtoms(IActorRef region, ShardPlacement placement) : IShardAtoms
{
    readonly ShardClient _shards = new(region, placement);

    internal Bytes32 App => _shards.Placement.App;

    public async Task SyncAsync() => ThrowIf((await _shards.AskAsync(new SyncShards())).Failure);

    public async Task<GraphView> ViewAsync()
    {
        while (true)
        {
            var shards = _shards.Placement;
            if (await _shards.TryReadAtomsAsync(shards) is { } maps)
                return maps.IsOk ? new GraphView(shards, [.. maps.Value]) : throw ErrorOf(maps.Failure);
        }
    }

    public async Task WriteAsync(IReadOnlyList<OpBody> ops) => ThrowIf(await _shards.WriteAsync(ops));

    /// <summary>Writes with timestamps in a range; see <see cref="WriteOps"/>. A failure is thrown.</summary>
    internal async Task<WriteStatus> WriteBetweenAsync(IReadOnlyList<OpBody> ops, ulong after, ulong limit)
    {
        var outcome = await _shards.WriteBetweenAsync(ops, after, limit);
        if (outcome is not WriteStatus.OutOfRange)
            ThrowIf(outcome.ToFailure());
        return outcome;
    }

    static GraphException ErrorOf(FilesFailed failure) => failure.Error == FilesError.DiskFull
        ? new(GraphFault.DiskFull, failure.Message, "free space on the node's disk")
        : new(GraphFault.Unavailable, failure.Message, "try again; see `quil status`");

    static void ThrowIf(FilesFailed? failure)
    {
        if (failure is not null)
            throw ErrorOf(failure);
    }
}
