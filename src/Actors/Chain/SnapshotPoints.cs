using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>A snapshot with the number of the last event in it.</summary>
sealed record SnapshotPoint(ChainSnapshot Snapshot, long SequenceNr);

/// <summary>Candidate snapshots. One becomes usable when the reel has pruned all branches that forked before it,
/// because every relevant later event then concerns its descendants.</summary>
/// <param name="newest">The snapshot from which the chain was recovered.</param>
sealed class SnapshotPoints(SnapshotPoint? newest)
{
    readonly Queue<SnapshotPoint> _waiting = new();

    /// <summary>The newest usable snapshot.</summary>
    public SnapshotPoint? Newest { get; private set; } = newest;

    /// <summary>Adds a candidate whose frame has just become the head.</summary>
    public void Add(SnapshotPoint point) => _waiting.Enqueue(point);

    /// <summary>Drops the candidates of undone frames. Even if such a frame returns, the reorg events could not be
    /// replayed from its snapshot.</summary>
    public void Undo(IReadOnlyList<Bytes32> undone)
    {
        if (undone.Count == 0)
            return;
        var kept = _waiting.Where(point => !undone.Contains(point.Snapshot.Root.Selector)).ToArray();
        _waiting.Clear();
        foreach (var point in kept)
            _waiting.Enqueue(point);
    }

    /// <param name="oldest">Number of the oldest frame of the reel.</param>
    /// <returns>Whether <see cref="Newest"/> changed.</returns>
    public bool Pass(ulong oldest)
    {
        var before = Newest;
        while (_waiting.TryPeek(out var point) && point.Snapshot.Root.Number <= oldest)
            Newest = _waiting.Dequeue();
        return !ReferenceEquals(Newest, before);
    }
}
