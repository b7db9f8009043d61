using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An insertion, replacement or deletion in the trie.</summary>
/// <param name="Place">Its key in the trie.</param>
/// <param name="Key">The atom's key.</param>
/// <param name="Atom">Null to delete it.</param>
readonly record struct AtomEdit(Bytes32 Place, AtomKey Key, PackedAtom? Atom);

/// <summary>An immutable node of an <see cref="AtomMap"/>. Its hash is computed lazily and cached.</summary>
abstract class AtomNode(AtomCounts counts)
{
    Bytes32 _root;
    volatile bool _isHashed;

    public AtomCounts Counts => counts;

    public int Count => counts.All;

    public Bytes32? KnownRoot
    {
        get => _isHashed ? _root : null;
        init => (_root, _isHashed) = (value ?? default, value is not null);
    }

    public Bytes32 Root(AtomDictionary words, ISchemaRules rules)
    {
        if (!_isHashed)
        {
            _root = Compute(words, rules);
            _isHashed = true;
        }
        return _root;
    }

    /// <summary>The terminal node on the path of a trie key prefix. The trie is never deeper than 64 bits, which
    /// distinguish more atoms than can exist.</summary>
    public AtomNode EndOf(ulong place)
    {
        var node = this;
        while (node is AtomBranch branch)
            node = place << branch.Bit >> 63 != 0 ? branch.High : branch.Low;
        return node;
    }

    /// <summary>The topmost nodes that are terminal or have at most <paramref name="max"/> matching atoms, in key
    /// order.</summary>
    public IEnumerable<AtomNode> Parts(int max, AtomFilter filter = AtomFilter.All)
    {
        var nodes = new Stack<AtomNode>([this]);
        while (nodes.TryPop(out var node))
        {
            if (node is AtomBranch branch && node.Counts[filter] > max)
            {
                nodes.Push(branch.High);
                nodes.Push(branch.Low);
            }
            else
                yield return node;
        }
    }

    public abstract PackedAtom? Find(Bytes32 place, AtomKey key, AtomDictionary words);

    public abstract IEnumerable<PackedAtom> Atoms(AtomDictionary words, AtomFilter filter = AtomFilter.All);

    /// <param name="edits">Sorted by trie key, at most one per atom.</param>
    /// <param name="bit">The first bit in which the trie keys below this node may differ.</param>
    public abstract AtomNode With(ReadOnlySpan<AtomEdit> edits, int bit, AtomDictionary words);

    /// <summary>The Merkle leaves of all atoms, sorted by trie key.</summary>
    public virtual AtomLeaf[] Leaves(AtomDictionary words, ISchemaRules rules)
        => [.. Atoms(words).Select(atom => atom.Leaf(words, rules)).OrderBy(static leaf => leaf.Place)];

    /// <param name="leaves">Sorted by trie key.</param>
    public static Bytes32 RootOf(IEnumerable<AtomLeaf> leaves) => MerkleCommitment.Fastest.SortedMapRoot(
        leaves.Where(static leaf => !leaf.View.IsZero).Select(static leaf => (leaf.Place, leaf.View)).ToArray());

    protected virtual Bytes32 Compute(AtomDictionary words, ISchemaRules rules) => RootOf(Leaves(words, rules));
}

/// <summary>An inner node of the trie, which splits its atoms by one key bit.</summary>
sealed class AtomBranch(AtomNode low, AtomNode high, int bit) : AtomNode(low.Counts + high.Counts)
{
    public AtomNode Low => low;

    public AtomNode High => high;

    public int Bit => bit;

    public override PackedAtom? Find(Bytes32 place, AtomKey key, AtomDictionary words)
        => EndOf(place.Prefix).Find(place, key, words);

    public override IEnumerable<PackedAtom> Atoms(AtomDictionary words, AtomFilter filter = AtomFilter.All)
        => (filter == AtomFilter.All ? Parts(-1) : Parts(0, filter).Where(node => node.Counts[filter] > 0))
            .SelectMany(node => node.Atoms(words, filter));

    public override AtomNode With(ReadOnlySpan<AtomEdit> edits, int bit, AtomDictionary words)
    {
        var middle = 0;
        while (middle < edits.Length && !edits[middle].Place.Bit(bit))
            middle++;
        var left = middle == 0 ? low : low.With(edits[..middle], bit + 1, words);
        var right = middle == edits.Length ? high : high.With(edits[middle..], bit + 1, words);
        return left is AtomBucket one && right is AtomBucket other && one.Entries + other.Entries <= AtomBucket.Max
            ? one.Join(other, words)
            : ReferenceEquals(left, low) && ReferenceEquals(right, high) ? this : new AtomBranch(left, right, bit);
    }

    // Removed atoms have no Merkle leaf, so a child may be empty.
    protected override Bytes32 Compute(AtomDictionary words, ISchemaRules rules)
    {
        var (left, right) = (low.Root(words, rules), high.Root(words, rules));
        return left.IsZero ? right : right.IsZero ? left : MerkleHash.MapNode((ushort)bit, left, right);
    }
}
