using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors;

/// <summary>The newest measurements, for the health model and the metrics.</summary>
/// <param name="Unreachable">Consensus addresses of active members.</param>
sealed record NodeVitals(
    HealthFacts Facts, BlockHealth Blocks, DiskSpace Space, IReadOnlyList<ShardInfo> Shards,
    IReadOnlyList<Bytes32> Unreachable)
{
    public static readonly NodeVitals None = new(new(), new(0, 0, 0, default), default, [], []);

    /// <summary>Members that hold a shard and can be reached.</summary>
    public int ReplicasOf(ShardInfo shard) => shard.Holders.Except(Unreachable).Count();
}
