using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Admin;

/// <summary>How far this node's shards are behind the other replicas. Under steady writes a node is always a few
/// batches behind, so the time counts only while one particular report has not been caught up with.</summary>
sealed class ReplicationLag
{
    Dictionary<uint, (VersionVector Target, TimeSpan Since)> _behind = [];

    public long Batches { get; private set; }

    public TimeSpan Time { get; private set; }

    /// <param name="own">Read after the others had answered.</param>
    public void Measure(
        IEnumerable<(uint Shard, VersionVector Versions)> own, ILookup<uint, VersionVector> others, TimeSpan now)
    {
        var before = _behind;
        (_behind, Batches) = ([], 0);
        foreach (var (shard, held) in own)
        {
            var best = others[shard].Aggregate(held, static (all, one) => all.Union(one));
            if (held.Covers(best))
                continue;
            Batches += best.Entries.Sum(entry => (long)(entry.Sequence - held[entry.Author]));
            _behind[shard] = before.TryGetValue(shard, out var old) && !held.Covers(old.Target) ? old : (best, now);
        }
        Time = _behind.Count == 0 ? TimeSpan.Zero : now - _behind.Values.Min(static one => one.Since);
    }
}
