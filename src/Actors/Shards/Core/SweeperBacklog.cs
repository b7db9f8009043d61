namespace QuilActors.Actors.Shards;

/// <summary>Tells the shards that the sweeper has many released blobs left. They then purge no tombstones, because a
/// blob whose tombstone is gone counts as an orphan, and stays for much longer. Thread-safe.</summary>
sealed class SweeperBacklog
{
    /// <summary>So many blobs are a backlog. Fewer are deleted while the shards still remember their purge.</summary>
    public const int BlobsMin = 4096;

    volatile bool _isLarge;

    public bool IsLarge
    {
        get => _isLarge;
        set => _isLarge = value;
    }
}
