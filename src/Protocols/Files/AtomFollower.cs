using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Files;

/// <summary>Maintains a projection of all shards' facts. After resharding it builds a second projection from the new
/// generation and switches to it once that is complete.</summary>
/// <param name="first">The shards of the genesis.</param>
/// <param name="make">Creates an empty projection over the given atoms.</param>
sealed class AtomFollower<T>(ShardPlacement first, Func<KnownAtoms, T> make)
{
    (KnownAtoms Known, T Built) _now = Begin(first, make);
    (KnownAtoms Known, T Built)? _next;

    public T Now => _now.Built;

    public KnownAtoms Known => _now.Known;

    /// <summary>A newer generation has begun to report, so <see cref="Now"/> no longer receives changes.</summary>
    internal bool IsSwitching => _next is not null;

    /// <summary>Applies a batch of facts.</summary>
    /// <param name="shard">The reporting shard.</param>
    /// <param name="atoms">See <see cref="KnownAtoms.Take"/>.</param>
    /// <param name="apply">Applies the facts to the projection for this shard's generation.</param>
    /// <returns>True if <see cref="Now"/> has switched to a new projection.</returns>
    public bool Take(uint shard, AtomMap? atoms, Action<T>? apply = null)
    {
        var isNow = Known.Placement.Has(shard);
        // Ignore late messages from a shard of an earlier generation.
        if (!isNow && shard < (_next?.Known ?? Known).Placement.First)
            return false;
        if (!isNow && _next?.Known.Placement.Has(shard) != true)
            _next = Begin(first.Around(shard), make);
        var (known, built) = isNow ? _now : _next!.Value;
        apply?.Invoke(built);
        known.Take(shard, atoms);
        if (isNow || !known.AreHeard || !known.AreWhole)
            return false;
        (_now, _next) = ((known, built), null);
        return true;
    }

    static (KnownAtoms, T) Begin(ShardPlacement placement, Func<KnownAtoms, T> make)
    {
        var known = new KnownAtoms(placement);
        return (known, make(known));
    }
}
