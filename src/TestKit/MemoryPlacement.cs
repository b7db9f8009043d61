using QuilActors.Storage.Placement;
using QuilActors.Storage.Ports;

namespace QuilActors.TestKit;

/// <summary>In-memory leases for a single process: acquiring always succeeds and starts a new epoch.</summary>
/// <param name="setLease">Tells the journal which epoch of a shard may write from now on.</param>
/// <param name="owner">Names the holder.</param>
sealed class MemoryPlacement(Action<int, long> setLease, string owner = "test") : IShardPlacement
{
    readonly HeldLeases _held = new();
    readonly Dictionary<ShardId, long> _epochs = [];

    /// <inheritdoc />
    public ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        long epoch;
        lock (_epochs)
        {
            _epochs[shard] = epoch = _epochs.GetValueOrDefault(shard) + 1;
            setLease(shard.Number, epoch);
        }
        return new ValueTask<Lease>(_held.Add(shard, epoch, owner, TimeSpan.Zero));
    }

    /// <inheritdoc />
    public ValueTask<bool> Renew() => new(true);

    /// <inheritdoc />
    public ValueTask Release(Lease lease)
    {
        _held.Lose(lease);
        return ValueTask.CompletedTask;
    }
}
