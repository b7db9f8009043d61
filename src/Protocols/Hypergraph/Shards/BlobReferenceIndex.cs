using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>A reverse index from blobs to the atoms that reference them. There may be millions, so it stores only
/// 64-bit prefixes of the blob hash and the trie key, and confirms a match by reading the atom.</summary>
sealed class BlobReferenceIndex(ShardState state, ISchemaRules rules)
{
    readonly OrderedIndex _references = state.Index.Table("blob_references");

    public void Add(Bytes32 hash, AtomKey atom) => _references.Put(KeyOf(hash, atom), []);

    public void Add(AtomHistory atom)
    {
        foreach (var named in BlobsOf(atom))
            Add(named, atom.Key);
    }

    /// <summary>Indexes all atoms of the state.</summary>
    public void Rebuild()
    {
        _references.Clear();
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
            Add(atom.Read(words));
        }
    }

    /// <summary>Removes the reference of a purged atom.</summary>
    public void Remove(Bytes32 hash, AtomKey atom) => _references.Remove(KeyOf(hash, atom));

    /// <summary>Held while one of its atoms is alive and not striped.</summary>
    public BlobStanding Find(Bytes32 hash)
    {
        var standing = BlobStanding.Unknown;
        foreach (var (key, _) in _references.Scan(BitConverter.GetBytes(hash.Prefix)))
        {
            var place = BitConverter.ToUInt64(key, sizeof(ulong));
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

    static byte[] KeyOf(Bytes32 hash, AtomKey atom)
        => [.. BitConverter.GetBytes(hash.Prefix), .. BitConverter.GetBytes(AtomMap.PlaceOf(atom).Prefix)];

    IEnumerable<Bytes32> BlobsOf(AtomHistory atom)
        => atom.Ops.Select(static op => op.Body).OfType<AddAtom>().Select(add => rules.BlobOf(add.Content))
            .OfType<BlobRef>().Select(static blob => blob.Hash);
}
