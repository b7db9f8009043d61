using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A reverse index from blobs to the atoms that reference them. There may be millions, so it stores only
/// 64-bit prefixes of the blob hash and the trie key, and confirms a match by reading the atom.</summary>
sealed class BlobReferenceIndex(ShardState state, ISchemaRules rules)
{
    readonly Dictionary<ulong, ulong> _atoms = [];

    // Overflow for blobs that several atoms reference.
    readonly Dictionary<ulong, List<ulong>> _others = [];

    public void Add(Bytes32 hash, AtomKey atom)
    {
        var place = AtomMap.PlaceOf(atom).Prefix;
        if (_atoms.TryAdd(hash.Prefix, place) || _atoms[hash.Prefix] == place)
            return;
        if (!_others.TryGetValue(hash.Prefix, out var others))
            _others.Add(hash.Prefix, others = []);
        if (!others.Contains(place))
            others.Add(place);
    }

    /// <summary>Indexes all atoms of the state.</summary>
    /// <returns>Blobs of atoms that were removed.</returns>
    public IEnumerable<Bytes32> AddAll()
    {
        var words = state.Atoms.Words;
        foreach (var atom in state.Atoms.Top.Atoms(words, AtomFilter.NoStatements))
        {
            if (atom.Traits.HasFlag(AtomTraits.IsOneRecord)
                && PackedOps.TryReadRecord(atom.Ops.Span, words, out var type, out var body))
            {
                if (rules.BlobOf(atom.Key.Kind, type, body) is { } blob)
                    Add(blob.Hash, atom.Key);
                continue;
            }
            var history = atom.Read(words);
            foreach (var named in BlobsOf(history))
                Add(named, atom.Key);
            if (history is { IsAlive: false, Content: { } content } && rules.BlobOf(content) is { } removed)
                yield return removed.Hash;
        }
    }

    /// <summary>Removes the reference of a purged atom.</summary>
    public void Remove(Bytes32 hash, AtomKey atom)
    {
        var place = AtomMap.PlaceOf(atom).Prefix;
        var others = _others.GetValueOrDefault(hash.Prefix);
        if (others?.Remove(place) != true && _atoms.TryGetValue(hash.Prefix, out var first) && first == place)
        {
            _atoms.Remove(hash.Prefix);
            if (others is [.., var next])
            {
                _atoms.Add(hash.Prefix, next);
                others.Remove(next);
            }
        }
        if (others?.Count == 0)
            _others.Remove(hash.Prefix);
    }

    /// <summary>Held while one of its atoms is alive and not striped.</summary>
    public BlobStanding Find(Bytes32 hash)
    {
        if (!_atoms.TryGetValue(hash.Prefix, out var first))
            return BlobStanding.Unknown;
        var standing = BlobStanding.Unknown;
        foreach (var place in _others.GetValueOrDefault(hash.Prefix, []).Prepend(first))
        {
            foreach (var atom in state.Atoms.FindLike(place).Select(atom => atom.Read(state.Atoms.Words)))
            {
                if (!BlobsOf(atom).Contains(hash))
                    continue;
                if (atom is { IsAlive: true, IsStriped: false })
                    return BlobStanding.Held;
                standing = BlobStandingRules.Merge(standing, atom.IsAlive ? BlobStanding.Striped : BlobStanding.Gone);
            }
        }
        return standing;
    }

    IEnumerable<Bytes32> BlobsOf(AtomHistory atom)
        => atom.Ops.Select(static op => op.Body).OfType<AddAtom>().Select(add => rules.BlobOf(add.Content))
            .OfType<BlobRef>().Select(static blob => blob.Hash);
}
