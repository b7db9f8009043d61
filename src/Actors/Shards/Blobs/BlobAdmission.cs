using Akka.Actor;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Shards;

/// <summary>On the event stream: uploads wait for striping.</summary>
sealed record RoomNeeded;

/// <summary>Applies <see cref="StripingBackpressure"/> to the new blocks of the blob manager. Thread-safe.</summary>
sealed class BlobAdmission(ShardSettings settings, ActorSystem system)
{
    readonly Lock _gate = new();
    readonly StripingBackpressure _local = new(), _replicas = new();

    TimeSpan Now => system.Scheduler.MonotonicClock;

    /// <summary>Whether a block has to wait before it is written here.</summary>
    public bool Holds(long bytesInFlight)
    {
        if (settings.StorageStatus() is not { Code: not null } status || settings.SpareBytes() is not { } spare)
            return false;
        if (StripingBackpressure.IsShort(spare - bytesInFlight, settings.Disk(), status))
            return ShouldWait(_local);
        lock (_gate)
            _local.OnRoom();
        return false;
    }

    /// <summary>The answer for a block that this disk has refused.</summary>
    public ShardFailed OnFull(string reason) => Refuse(_local, ShardFault.DiskFull, reason);

    public ShardFailed OnReplicasFull()
        => Refuse(_replicas, ShardFault.NoQuorum, "no majority of the replicas stored the block, as a disk is full");

    public void OnReplicated()
    {
        lock (_gate)
            _replicas.OnRoom();
    }

    public void OnFreed()
    {
        lock (_gate)
        {
            _local.OnFreed(Now);
            _replicas.OnFreed(Now);
        }
    }

    ShardFailed Refuse(StripingBackpressure rule, ShardFault fault, string reason)
        => ShouldWait(rule) ? ShardFailed.AwaitsRoom
        : new(fault, StripingBackpressure.ObstacleOf(settings.StorageStatus()) is { } obstacle
            ? $"{reason}; striping needs {obstacle}" : reason);

    bool ShouldWait(StripingBackpressure rule)
    {
        lock (_gate)
        {
            if (!rule.ShouldWait(settings.StorageStatus(), Now))
                return false;
        }
        system.EventStream.Publish(new RoomNeeded());
        return true;
    }
}
