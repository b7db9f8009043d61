using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>Commits and restores a shard's own index: its visibility graph and its references to blobs. The mark is
/// the ends of the logs, whose hashes cover all that the shard has applied.</summary>
sealed class ShardIndex(ShardReplica replica)
{
    public const string Owner = "links";

    /// <summary>The rows of the visibility graph that one step checks.</summary>
    const int RewatchedAtOnce = 256;

    AtomKey? _rewatched;
    bool _isRewatching;

    IndexDatabase Database => replica.State.Index;

    IndexCounter Dangling => Database.Counter("dangling");

    /// <summary>Brings the index up to date once the journal is replayed.</summary>
    /// <returns>False if it had to be rebuilt from all atoms.</returns>
    public bool Restore(BlobHolds holds)
    {
        var delta = Database.Mark is { } mark ? replica.Since(Fields.Split(mark, LogEnd.ReadAll)) : null;
        if (delta is null)
        {
            Database.Clear();
            replica.State.Reindex();
            holds.OnRecovered(replica.Versions);
        }
        else
        {
            replica.State.Resume(delta, (int)Dangling.Value);
            holds.OnResumed(delta, replica.Versions);
        }
        _isRewatching = delta is not null;
        Rewatch();
        if (Database.IsWorthKeeping)
            Commit();
        return delta is not null;
    }

    /// <summary>A crash loses the messages between shards, so foreign members are watched again, a few in each step.
    /// </summary>
    public void Rewatch()
    {
        if (!_isRewatching)
            return;
        _rewatched = replica.State.WatchAgain(_rewatched, RewatchedAtOnce);
        _isRewatching = _rewatched is not null;
    }

    public void CommitIfDue()
    {
        if (Database.IsCommitDue)
            Commit();
    }

    public void Commit()
    {
        Dangling.Value = replica.State.AliveCount - replica.State.VisibleCount;
        Database.Commit(Fields.Join(writer => LogEnd.WriteAll(writer, [.. replica.Ends])));
    }
}
