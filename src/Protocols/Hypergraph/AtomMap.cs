using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>What is known of a shard's atoms, and the commitment to those that are there: a compressed binary Merkle
/// trie with leaf = H(0x00 || key || valueHash), node = H(0x01 || bitpos u16 || L || R), empty = 0^32; its keys are
/// H(kind || id), bitpos is the first bit where the sides differ. Immutable: a later map shares all that did not
/// change, so that an earlier one stays valid and costs little. Where few atoms are left of the trie they are in one
/// <see cref="AtomBucket"/> in memory, or on an <see cref="AtomShelf"/>. Without shelves the form, and the order of the
/// atoms, follows from the atoms alone, not from how they came.</summary>
public sealed class AtomMap
{
    /// <summary>A whole past has millions, which would all be in memory at once.</summary>
    const int AtOnce = 1024;

    internal AtomMap(AtomNode top, AtomWords words) => (Top, Words) = (top, words);

    internal AtomWords Words { get; }

    internal AtomNode Top { get; }

    public int Count => Top.Count;

    public int StatementCount => Top.Counts.Statements;

    internal IEnumerable<PackedAtom> Atoms => Top.Atoms(Words);

    /// <summary>One without atoms, for one thread at a time to add to.</summary>
    public static AtomMap Empty() => Empty(new AtomWords());

    internal static AtomMap Empty(AtomWords words) => new(AtomBucket.Empty, words);

    /// <summary>The key of an atom in the trie.</summary>
    internal static Bytes32 PlaceOf(AtomKey key)
    {
        Span<byte> name = stackalloc byte[AtomKey.Length];
        key.CopyTo(name);
        return Hashes.Sha256(name);
    }

    /// <summary>The root of the trie. One thread at a time asks for it.</summary>
    public Bytes32 Root(ISchemaRules rules) => Top.Root(Words, rules);

    /// <summary>All that is known of an atom; null when nothing was ever said of it. Anybody may ask at any time.
    /// </summary>
    public AtomHistory? Find(AtomKey key) => FindPacked(key)?.Read(Words);

    public IEnumerable<AtomHistory> All(AtomFilter filter = AtomFilter.All)
        => Top.Atoms(Words, filter).Select(atom => atom.Read(Words));

    /// <summary>The same in parts of at most about so many, and at least one part. Each is read when its turn comes.
    /// </summary>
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

    /// <summary>The atoms that are not as in an earlier map, by their places. What both maps share is not looked at.
    /// </summary>
    /// <param name="earlier">Null for one without atoms.</param>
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

    /// <summary>These atoms, made of another form of an earlier map.</summary>
    internal AtomMap Onto(AtomMap earlier, AtomMap same)
        => same.With(Since(earlier).Select(static change => KeyValuePair.Create(change.Key, change.Now)));

    internal PackedAtom? FindPacked(AtomKey key) => Top.Find(PlaceOf(key), key, Words);

    /// <summary>Atoms whose <see cref="PlaceOf"/> begins so: one, as good as always.</summary>
    internal IEnumerable<PackedAtom> FindLike(ulong place) => Top.EndOf(place) is AtomShelf shelf
        ? shelf.KeysLike(place, Words).Where(key => PlaceOf(key).Prefix == place).Select(FindPacked)
            .OfType<PackedAtom>()
        : Top.EndOf(place).Atoms(Words).Where(atom => PlaceOf(atom.Key).Prefix == place);

    /// <summary>The map with an atom as it is now; without it where nothing is to be known of it.</summary>
    internal AtomMap With(AtomKey key, AtomHistory? history) => With([EditOf(key, history)]);

    /// <summary>The same for many atoms, each once.</summary>
    internal AtomMap With(IEnumerable<KeyValuePair<AtomKey, AtomHistory?>> atoms)
        => atoms.Select(atom => EditOf(atom.Key, atom.Value)).Chunk(AtOnce).Aggregate(this, static (map, edits) =>
        {
            Array.Sort(edits, static (one, other) => one.Place.CompareTo(other.Place));
            return map.With(edits.AsSpan());
        });

    static AtomBranch Sides(AtomNode node, int bit, AtomWords words)
        => node as AtomBranch ?? (node as AtomBucket ?? AtomBucket.Of(node.Atoms(words))).Split(bit, words);

    AtomEdit EditOf(AtomKey key, AtomHistory? history)
        => new(PlaceOf(key), key, history is null ? null : PackedAtom.Of(key, history, Words));

    AtomMap With(ReadOnlySpan<AtomEdit> edits)
        => Top.With(edits, 0, Words) is var top && ReferenceEquals(top, Top) ? this : new AtomMap(top, Words);

    // Equal bytes say the same only in the same words.
    IEnumerable<AtomChange> Between(AtomNode then, AtomWords words, AtomNode now)
    {
        var (before, after) = (then.Atoms(words), now.Atoms(Words));
        if (then is AtomShelf was && now is AtomShelf shelf && ReferenceEquals(was.Layers, shelf.Layers))
        {
            AtomKey[] keys = [.. was.Recent.Atoms(words).Concat(shelf.Recent.Atoms(words))
                .Select(static atom => atom.Key).Distinct()];
            (before, after) = (Of(was), Of(shelf));

            IEnumerable<PackedAtom> Of(AtomShelf one)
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

/// <summary>An atom in two maps; null in one that does not know it.</summary>
readonly record struct AtomChange(Bytes32 Place, AtomHistory? Then, AtomHistory? Now)
{
    public AtomKey Key => (Now ?? Then!).Key;
}
