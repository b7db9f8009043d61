namespace QuilActors.Protocols.Hypergraph;

/// <summary>The atoms of a shard that runs elsewhere, as it told them.</summary>
public sealed class AtomMirror
{
    public AtomMap Atoms { get; private set; } = AtomMap.Empty();

    /// <summary>Some atoms are other ones now.</summary>
    /// <param name="gone">Nothing is known of these any more.</param>
    /// <param name="ops">All that is known of the others, in place of what was.</param>
    /// <returns>The keys of the others.</returns>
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

    /// <summary>What it had earlier is there in another form; what came since is added to that.</summary>
    public void Adopt(AtomMap earlier, AtomMap same) => Atoms = Atoms.Onto(earlier, same);
}
