using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Lsm;

/// <summary>One key range of a shard's LSM tree: a subtree of the Merkle trie with a few hundred atoms. It consists of
/// sorted runs, at most one per file, and a memtable. The newest entry for an atom wins.</summary>
/// <param name="layers">The sorted runs, oldest first.</param>
/// <param name="recent">The memtable: changes since the last flush, including tombstones.</param>
/// <param name="counts">The atom counts of the merged view.</param>
sealed class AtomRange(SortedRun[] layers, AtomNode recent, AtomCounts counts) : AtomNode(counts)
{
    public SortedRun[] Runs => layers;

    public AtomNode Memtable => recent;

    /// <summary>Merges two lists that are sorted by trie key. For equal keys the newer item wins.</summary>
    public static T[] Merge<T>(T[] older, T[] newer, Func<T, Bytes32> placeOf)
    {
        if (older.Length == 0 || newer.Length == 0)
            return older.Length == 0 ? newer : older;
        var (merged, count, from) = (new T[older.Length + newer.Length], 0, 0);
        foreach (var item in newer)
        {
            var place = placeOf(item);
            for (; from < older.Length && placeOf(older[from]).CompareTo(place) is <= 0 and var order; from++)
            {
                if (order < 0)
                    merged[count++] = older[from];
            }
            merged[count++] = item;
        }
        older.AsSpan(from).CopyTo(merged.AsSpan(count));
        Array.Resize(ref merged, count + older.Length - from);
        return merged;
    }

    public override PackedAtom? Find(Bytes32 place, AtomKey key, AtomDictionary words)
        => (recent.Find(place, key, words) ?? FindInRuns(place, key, words)) is { IsTombstone: false } atom
            ? atom
            : null;

    /// <summary>A superset of the keys of the atoms whose trie key has this prefix.</summary>
    public IEnumerable<AtomKey> KeysLike(ulong place, AtomDictionary words) => recent.EndOf(place).Atoms(words)
        .Concat(layers.SelectMany(layer => layer.Find(SortedRunTag.TopOf(place), words)))
        .Select(static atom => atom.Key).Distinct();

    public override IEnumerable<PackedAtom> Atoms(AtomDictionary words, AtomFilter filter = AtomFilter.All)
    {
        if (Counts[filter] == 0)
            yield break;
        // An entry can be shadowed only if a newer run has its key prefix, so only then is it looked up.
        var newer = new HashSet<uint>();
        var said = new HashSet<AtomKey>();
        foreach (var atom in recent.Atoms(words))
        {
            said.Add(atom.Key);
            if (AtomCounts.Of(atom.Traits)[filter] > 0)
                yield return atom;
        }
        for (var i = layers.Length - 1; i >= 0; i--)
        {
            var tags = layers[i].Tags();
            foreach (var (row, entry) in layers[i].Entries(tags, tag => AtomCounts.Of(tag.Traits)[filter] > 0))
            {
                var atom = PackedAtom.At(entry, words);
                if (!said.Contains(atom.Key)
                    && (!newer.Contains(tags[row].Top) || FindFrom(i + 1, tags[row].Top, atom.Key, words) is null))
                    yield return atom;
            }
            if (i > 0)
                newer.UnionWith(tags.Select(static tag => tag.Top));
        }
    }

    public override AtomNode With(ReadOnlySpan<AtomEdit> edits, int bit, AtomDictionary words)
    {
        var (noted, counts) = (edits.ToArray(), Counts);
        foreach (ref var edit in noted.AsSpan())
        {
            counts += AtomCounts.Of(edit.Atom?.Traits) - AtomCounts.Of(Find(edit.Place, edit.Key, words)?.Traits);
            if (edit.Atom is null && FindInRuns(edit.Place, edit.Key, words) is { IsTombstone: false })
                edit = edit with { Atom = PackedAtom.Of(edit.Key, null, words) };
        }
        var changed = recent.With(noted, bit, words);
        return ReferenceEquals(changed, recent) ? this : new AtomRange(layers, changed, counts);
    }

    public override AtomLeaf[] Leaves(AtomDictionary words, ISchemaRules rules)
    {
        var leaves = recent.Leaves(words, rules);
        for (var i = layers.Length - 1; i >= 0; i--)
            leaves = Merge(layers[i].Leaves(), leaves, static leaf => leaf.Place);
        return leaves;
    }

    PackedAtom? FindInRuns(Bytes32 place, AtomKey key, AtomDictionary words)
        => FindFrom(0, SortedRunTag.TopOf(place.Prefix), key, words);

    PackedAtom? FindFrom(int oldest, uint top, AtomKey key, AtomDictionary words)
    {
        for (var i = layers.Length - 1; i >= oldest; i--)
        {
            foreach (var atom in layers[i].Find(top, words))
            {
                if (atom.Key == key)
                    return atom;
            }
        }
        return null;
    }
}
