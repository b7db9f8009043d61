using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Os;

/// <summary>Something that is built from the facts of all shards. When a new generation of shards begins to tell its
/// facts, another one is built from those, and takes the place of this one once it is whole.</summary>
/// <param name="first">The shards of the genesis.</param>
/// <param name="make">An empty one, which finds atoms there.</param>
public sealed class AtomFollower<T>(ShardPlacement first, Func<KnownAtoms, T> make)
{
    (KnownAtoms Known, T Built) _now = Begin(first, make);
    (KnownAtoms Known, T Built)? _next;

    public T Now => _now.Built;

    public KnownAtoms Known => _now.Known;

    /// <summary>Facts were heard.</summary>
    /// <param name="shard">Who told them.</param>
    /// <param name="atoms">See <see cref="KnownAtoms.Take"/>.</param>
    /// <param name="apply">Gives them to the one that is built from this shard.</param>
    /// <returns>True when <see cref="Now"/> is another one.</returns>
    public bool Take(uint shard, AtomMap? atoms, Action<T>? apply = null)
    {
        var isNow = Known.Placement.Has(shard);
        // The last words of a shard that has ended.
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
