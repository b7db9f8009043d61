using System.Runtime.InteropServices;
using QuilActors.Protocols.Hypergraph.Lsm;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A shard's atoms in a persistent, compressed binary Merkle trie: leaf = H(0x00 || key || valueHash), node =
/// H(0x01 || bitpos u16 || L || R), empty = 0^32. The trie key (or place) is H(kind || id), and bitpos is the first bit
/// in which the children differ. The root commits to the live atoms only.</summary>
/// <remarks>Versions share unchanged nodes, so old ones stay valid and are cheap. A small subtree is either an
/// <see cref="AtomBucket"/> in memory or an <see cref="AtomRange"/> of the LSM tree. Until the first flush, shape and
/// iteration order depend only on the atoms, not on their insertion order.</remarks>
sealed class AtomMap
{
    /// <summary>Ops or edits per chunk. A snapshot may have millions, too many to hold in memory.</summary>
    const int AtOnce = 1024;

    internal AtomMap(AtomNode top, AtomDictionary words) => (Top, Words) = (top, words);

    internal AtomDictionary Words { get; }

    internal AtomNode Top { get; }

    public int Count => Top.Count;

    public int StatementCount => Top.Counts.Statements;

    internal IEnumerable<PackedAtom> Atoms => Top.Atoms(Words);

    /// <summary>An empty map. Only one thread at a time may add to it.</summary>
    public static AtomMap Empty() => Empty(new AtomDictionary());

    internal static AtomMap Empty(AtomDictionary words) => new(AtomBucket.Empty, words);

    /// <summary>The key of an atom in the trie.</summary>
    internal static Bytes32 PlaceOf(AtomKey key)
    {
        Span<byte> name = stackalloc byte[AtomKey.Length];
        key.CopyTo(name);
        return Hashes.Sha256(name);
    }

    /// <summary>The Merkle root. Only one thread at a time may call this.</summary>
    public Bytes32 Root(ISchemaRules rules) => Top.Root(Words, rules);

    /// <summary>The ops of an atom; null if it has none. Thread-safe.</summary>
    public AtomHistory? Find(AtomKey key) => FindPacked(key)?.Read(Words);

    public IEnumerable<AtomHistory> All(AtomFilter filter = AtomFilter.All)
        => Top.Atoms(Words, filter).Select(atom => atom.Read(Words));

    /// <summary>All atoms, in one or more lazily read parts of up to about <paramref name="max"/>.</summary>
    public IEnumerable<IEnumerable<AtomHistory>> Parts(int max, AtomFilter filter)
        => Top.Parts(max, filter).Select(node => node.Atoms(Words, filter).Select(atom => atom.Read(Words)));

    /// <summary>merge(S, ops), in any order.</summary>
    public AtomMap With(IEnumerable<Op> ops) => ops.Chunk(AtOnce).Aggregate(this, static (atoms, some) =>
    {
        var changed = new Dictionary<AtomKey, AtomHistory?>();
        foreach (var op in some)
        {
            var known = changed.GetValueOrDefault(op.Key) ?? atoms.Find(op.Key);
            changed[op.Key] = known?.With(op) ?? AtomHistory.Of(op);
        }
        return atoms.With(changed);
    });

    /// <summary>The differences from an earlier map, in trie key order. Shared subtrees are skipped.</summary>
    /// <param name="earlier">Null for an empty map.</param>
    internal IEnumerable<AtomChange> Since(AtomMap? earlier)
    {
        var words = earlier?.Words ?? Words;
        var pairs = new Stack<(AtomNode Then, AtomNode Now)>([(earlier?.Top ?? AtomBucket.Empty, Top)]);
        while (pairs.TryPop(out var pair))
        {
            if (ReferenceEquals(pair.Then, pair.Now))
                continue;
            if ((pair.Then as AtomBranch ?? pair.Now as AtomBranch) is { Bit: var bit })
            {
                var (then, now) = (Sides(pair.Then, bit, words), Sides(pair.Now, bit, Words));
                pairs.Push((then.High, now.High));
                pairs.Push((then.Low, now.Low));
                continue;
            }
            foreach (var change in Between(pair.Then, words, pair.Now).OrderBy(static change => change.Place))
                yield return change;
        }
    }

    /// <summary>Applies the changes since <paramref name="earlier"/> to an equivalent map, such as its flushed
    /// copy.</summary>
    internal AtomMap Rebase(AtomMap earlier, AtomMap same)
        => same.With(Since(earlier).Select(static change => KeyValuePair.Create(change.Key, change.Now)));

    /// <summary>Whether the atom has exactly these ops.</summary>
    internal bool Contains(AtomHistory atom) => Find(atom.Key) is { } known
        && known.Ops.Select(static op => op.Hash).SequenceEqual(atom.Ops.Select(static op => op.Hash));

    internal PackedAtom? FindPacked(AtomKey key) => Top.Find(PlaceOf(key), key, Words);

    /// <summary>The atoms whose <see cref="PlaceOf"/> has this prefix; almost never more than one.</summary>
    internal IEnumerable<PackedAtom> FindLike(ulong place) => Top.EndOf(place) is AtomRange shelf
        ? shelf.KeysLike(place, Words).Where(key => PlaceOf(key).Prefix == place).Select(FindPacked)
            .OfType<PackedAtom>()
        : Top.EndOf(place).Atoms(Words).Where(atom => PlaceOf(atom.Key).Prefix == place);

    /// <summary>A copy with one atom replaced, or purged if the history is null.</summary>
    internal AtomMap With(AtomKey key, AtomHistory? history) => With([EditOf(key, history)]);

    /// <summary>A copy with many distinct atoms replaced or purged.</summary>
    internal AtomMap With(IEnumerable<KeyValuePair<AtomKey, AtomHistory?>> atoms)
    {
        var (map, edits) = (this, new List<AtomEdit>(
            atoms.TryGetNonEnumeratedCount(out var count) ? Math.Min(count, AtOnce) : 0));
        foreach (var (key, history) in atoms)
        {
            if (edits.Count == AtOnce)
                Flush();
            edits.Add(EditOf(key, history));
        }
        if (edits.Count > 0)
            Flush();
        return map;

        void Flush()
        {
            edits.Sort(static (one, other) => one.Place.CompareTo(other.Place));
            map = map.With(CollectionsMarshal.AsSpan(edits));
            edits.Clear();
        }
    }

    static AtomBranch Sides(AtomNode node, int bit, AtomDictionary words)
        => node as AtomBranch ?? (node as AtomBucket ?? AtomBucket.Of(node.Atoms(words))).Split(bit, words);

    AtomEdit EditOf(AtomKey key, AtomHistory? history)
        => new(PlaceOf(key), key, history is null ? null : PackedAtom.Of(key, history, Words));

    AtomMap With(ReadOnlySpan<AtomEdit> edits)
        => Top.With(edits, 0, Words) is var top && ReferenceEquals(top, Top) ? this : new AtomMap(top, Words);

    static List<AtomKey> DifferingKeys(AtomNode then, AtomNode now, AtomDictionary words)
    {
        var gone = then.Atoms(words).ToDictionary(static atom => atom.Key, static atom => atom.Entry);
        var keys = new List<AtomKey>();
        foreach (var atom in now.Atoms(words))
        {
            if (!gone.Remove(atom.Key, out var old) || !old.Span.SequenceEqual(atom.Entry.Span))
                keys.Add(atom.Key);
        }
        keys.AddRange(gone.Keys);
        return keys;
    }

    // Packed bytes are comparable only if both maps use the same dictionary.
    IEnumerable<AtomChange> Between(AtomNode then, AtomDictionary words, AtomNode now)
    {
        var (before, after) = (then.Atoms(words), now.Atoms(Words));
        if (then is AtomRange was && now is AtomRange shelf && ReferenceEquals(was.Runs, shelf.Runs))
        {
            var keys = DifferingKeys(was.Memtable, shelf.Memtable, words);
            (before, after) = (Of(was), Of(shelf));

            IEnumerable<PackedAtom> Of(AtomRange one)
                => keys.Select(key => one.Find(PlaceOf(key), key, words)).OfType<PackedAtom>();
        }
        var gone = before.ToDictionary(static atom => atom.Key);
        foreach (var atom in after)
        {
            var wasThere = gone.Remove(atom.Key, out var old);
            if (!wasThere || words != Words || !old.Ops.Span.SequenceEqual(atom.Ops.Span))
                yield return new AtomChange(PlaceOf(atom.Key), wasThere ? old.Read(words) : null, atom.Read(Words));
        }
        foreach (var old in gone.Values)
            yield return new AtomChange(PlaceOf(old.Key), old.Read(words), null);
    }
}

/// <summary>An atom's versions in two maps; null where it is absent.</summary>
readonly record struct AtomChange(Bytes32 Place, AtomHistory? Then, AtomHistory? Now)
{
    public AtomKey Key => (Now ?? Then!).Key;
}
