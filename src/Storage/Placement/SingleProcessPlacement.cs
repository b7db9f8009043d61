using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Placement;

/// <summary>Leases for a SQLite journal. Only one process can open the file, so acquiring always succeeds; leftovers of
/// an earlier start or a replaced actor have a stale epoch.</summary>
/// <param name="store">The journal that stores the leases.</param>
/// <param name="owner">At most 128 characters.</param>
sealed class SingleProcessPlacement(SqliteStore store, string owner) : IShardPlacement
{
    readonly HeldLeases _held = new();

    /// <inheritdoc />
    /// <exception cref="JournalFaultException">The epoch could not be stored.</exception>
    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        return _held.Add(shard, await store.TakeLease(shard.Number, owner), owner, TimeSpan.Zero);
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
