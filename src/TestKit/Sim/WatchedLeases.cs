using QuilActors.Storage.Ports;

namespace QuilActors.TestKit.Sim;

/// <summary>Tracks a process's leases to check that a graceful shutdown releases them; otherwise others must wait for
/// expiry.</summary>
sealed class WatchedLeases(IShardPlacement placement) : IShardPlacement
{
    readonly SortedDictionary<int, Lease> _held = [];

    /// <summary>The leases that are neither released nor lost.</summary>
    public IEnumerable<Lease> Held => _held.Values.Where(lease => !lease.Lost.IsCancellationRequested);

    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
        => _held[shard.Number] = await placement.Acquire(shard, cancel);

    public ValueTask<bool> Renew() => placement.Renew();

    public ValueTask Release(Lease lease)
    {
        if (_held.TryGetValue(lease.Shard.Number, out var held) && ReferenceEquals(held, lease))
            _held.Remove(lease.Shard.Number);
        return placement.Release(lease);
    }
}
