namespace QuilActors.Storage.Ports;

/// <summary>Identifies a part of a node that runs on one machine at a time: the leases' <c>shard_id</c>.</summary>
/// <param name="Number">Shards of the hypergraph count from 0; see <see cref="Node"/>.</param>
public readonly record struct ShardId(int Number)
{
    /// <summary>The lease for everything outside the shards: chain, earnings and files.</summary>
    public static ShardId Node => new(-1);

    /// <summary>The split-brain lease, which decides the surviving side when the machines are partitioned.</summary>
    public static ShardId Side => new(-2);
}

/// <summary>The right to run a shard and to write under its epoch.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Epoch">The fencing token: starts at 1 and exceeds that of every earlier lease of the shard.</param>
/// <param name="Owner">The holder's display name.</param>
/// <param name="Lost">Cancelled when the holder can no longer rely on the lease. The journal refuses its writes once
/// another holder has taken the shard.</param>
public record Lease(ShardId Shard, long Epoch, string Owner, CancellationToken Lost)
{
    /// <summary>Cancelled to request a handoff: the holder releases the shard once nothing is in flight.</summary>
    public CancellationToken Moving { get; init; }
}

/// <summary>Grants the leases that decide which process runs a shard. Each instance is one holder.
/// Thread-safe.</summary>
public interface IShardPlacement
{
    /// <summary>Waits until the shard is free and takes it with the next epoch. This holder's previous lease of the
    /// shard is lost.</summary>
    /// <exception cref="OperationCanceledException">It was cancelled; nothing is held.</exception>
    /// <exception cref="Exception">The store of the leases fails; try again later.</exception>
    ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel);

    /// <summary>Renews all leases of this holder. This also happens automatically while the process runs.</summary>
    /// <returns>False if a lease was lost or the store did not answer. Unrenewed leases expire.</returns>
    ValueTask<bool> Renew();

    /// <summary>Releases a lease, so that others need not wait for it to expire. Ignores a lost lease.</summary>
    ValueTask Release(Lease lease);
}
