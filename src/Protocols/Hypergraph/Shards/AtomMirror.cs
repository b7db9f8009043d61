namespace QuilActors.Protocols.Hypergraph;

/// <summary>A read-only copy of the atoms of a shard that runs on another machine.</summary>
sealed class AtomMirror
{
    public AtomMap Atoms { get; private set; } = AtomMap.Empty();

    /// <summary>Applies an update from the shard.</summary>
    /// <param name="gone">The purged atoms.</param>
    /// <param name="ops">All ops of the changed atoms, which replace their previous ops.</param>
    /// <returns>The keys of the changed atoms.</returns>
    public IReadOnlyList<AtomKey> Take(IReadOnlyList<AtomKey> gone, IEnumerable<Op> ops)
    {
        var known = new Dictionary<AtomKey, AtomHistory?>();
        foreach (var op in ops)
            known[op.Key] = known.GetValueOrDefault(op.Key)?.With(op) ?? AtomHistory.Of(op);
        AtomKey[] changed = [.. known.Keys];
        foreach (var key in gone)
            known.TryAdd(key, null);
        Atoms = Atoms.With(known);
        return changed;
    }

    /// <summary>Installs the flushed copy of an earlier map and reapplies the changes since.</summary>
    public void Adopt(AtomMap earlier, AtomMap same) => Atoms = Atoms.Rebase(earlier, same);
}
