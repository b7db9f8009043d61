using System.Collections.Concurrent;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Tells the shards that the sweeper has many released blobs left. They then purge no tombstones, because a
/// blob whose tombstone is gone counts as an orphan, and stays for much longer. Thread-safe.</summary>
sealed class SweeperBacklog
{
    /// <summary>So many blobs are a backlog. Fewer are deleted while the shards still remember their purge.</summary>
    public const int BlobsMin = 4096;

    readonly ConcurrentDictionary<object, Instant> _pausedSince = [];
    volatile bool _isLarge;

    public bool IsLarge
    {
        get => _isLarge;
        set => _isLarge = value;
    }

    /// <summary>After this time purges resume, since tombstones take space too.</summary>
    public TimeSpan PauseMax { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Notes whether a shard has a reason to pause. Only the end of that reason allows another pause.
    /// </summary>
    /// <returns>Whether it pauses.</returns>
    public bool Pauses(object shard, bool hasReason, Instant now)
    {
        if (hasReason)
            return now - _pausedSince.GetOrAdd(shard, now) < PauseMax;
        Forget(shard);
        return false;
    }

    public void Forget(object shard) => _pausedSince.TryRemove(shard, out _);

    /// <summary>The longest time for which a shard has had a reason to pause.</summary>
    public TimeSpan Age(Instant now) => _pausedSince.Select(one => now - one.Value).DefaultIfEmpty().Max();
}
