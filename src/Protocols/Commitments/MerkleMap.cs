using System.Collections;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>A persistent Merkle trie with 32-byte keys that keeps its <see cref="MapRoot"/> current, at one hash per
/// level for each change. Every frame of every branch has its own version, sharing the unchanged nodes. Keys are
/// hashes, so the trie is shallow.</summary>
/// <param name="hashOf">Hashes a value.</param>
sealed class MerkleMap<T>(Func<T, Bytes32> hashOf) : IReadOnlyCollection<T> where T : class
{
    const int KeyBits = 8 * Bytes32.Length;

    Node? _top;

    public int Count => _top?.Count ?? 0;

    public Bytes32 Root => _top?.Hash ?? Bytes32.Zero;

    internal IEnumerable<(Bytes32 Key, T Value)> Entries
        => LeavesFrom(Bytes32.Zero).Select(static leaf => (leaf.Key, leaf.Value));

    public T? Find(Bytes32 key)
    {
        var node = _top;
        while (node is Branch branch)
            node = key.Bit(branch.Bit) ? branch.High : branch.Low;
        return node is Leaf leaf && leaf.Key == key ? leaf.Value : null;
    }

    /// <summary>The inclusion proof for a key; null if the key is absent.</summary>
    public MapProof? Prove(Bytes32 key)
    {
        var steps = new Stack<(ushort, Bytes32)>();
        var node = _top;
        while (node is Branch branch)
        {
            var isHigh = key.Bit(branch.Bit);
            steps.Push(((ushort)branch.Bit, isHigh ? branch.Low.Hash : branch.High.Hash));
            node = isHigh ? branch.High : branch.Low;
        }
        return node?.Key == key ? new MapProof([.. steps]) : null;
    }

    public MerkleMap<T> With(Bytes32 key, T value) => With([(key, value)]);

    public MerkleMap<T> Without(Bytes32 key) => With([(key, null)]);

    /// <summary>Applies a batch, in which a null value is a removal. Each node above the changes is hashed once.
    /// </summary>
    /// <param name="changes">With distinct keys. They are sorted in place.</param>
    internal MerkleMap<T> With(Span<(Bytes32 Key, T? Value)> changes)
    {
        changes.Sort(static (left, right) => left.Key.CompareTo(right.Key));
        var top = Apply(_top, changes);
        return ReferenceEquals(top, _top) ? this : new MerkleMap<T>(hashOf) { _top = top };
    }

    /// <summary>By ascending keys.</summary>
    public IEnumerator<T> GetEnumerator() => Range(MapKeys.All).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The values in an interval, by ascending keys.</summary>
    internal IEnumerable<T> Range(MapKeys keys)
        => LeavesFrom(keys.From).TakeWhile(leaf => leaf.Key <= keys.To).Select(static leaf => leaf.Value);

    /// <summary>The first values in an interval, and the proof that none is left out.</summary>
    internal (IReadOnlyList<T> Values, MapRangeProof Proof) ProveRange(MapKeys keys, int countMax)
    {
        var values = new List<T>();
        MapNeighbor? higher = null;
        foreach (var leaf in LeavesFrom(keys.From))
        {
            if (leaf.Key > keys.To || values.Count >= countMax)
            {
                higher = NeighborOf(leaf, isLower: false);
                break;
            }
            values.Add(leaf.Value);
        }
        var node = _top;
        while (node is Branch branch)
            node = branch.High.Key < keys.From ? branch.High : branch.Low;
        var lower = node is Leaf before && before.Key < keys.From ? NeighborOf(before, isLower: true) : null;
        return (values, new MapRangeProof(lower, higher));
    }

    /// <summary>The entries that differ from those of another version, by ascending keys; a null value is a removal.
    /// It skips equal subtrees, so its time depends on the number of changes.</summary>
    internal List<(Bytes32 Key, T? Value)> ChangesSince(MerkleMap<T> older)
    {
        var changes = new List<(Bytes32 Key, T? Value)>();
        var (before, after) = (older.NewStack(), NewStack());
        while (before.Count + after.Count > 0)
        {
            var (old, now) = (before.Count > 0 ? before.Peek() : null, after.Count > 0 ? after.Peek() : null);
            var order = old is null ? 1 : now is null ? -1 : old.Key.CompareTo(now.Key);
            if (order == 0 && (old!.Hash == now!.Hash || (old is Leaf && now is Leaf)))
            {
                if (before.Pop().Hash != after.Pop().Hash)
                    changes.Add((now.Key, ((Leaf)now).Value));
                continue;
            }
            var isOld = order < 0 || (order == 0 && old!.Count > now!.Count);
            if (Expand(isOld ? before : after) is { } leaf)
                changes.Add((leaf.Key, isOld ? null : leaf.Value));
        }
        return changes;
    }

    /// <summary>Adds many values; the last one of a key wins.</summary>
    internal MerkleMap<T> WithAll(IEnumerable<T> values, Func<T, Bytes32> keyOf)
    {
        var sorted = values.Select(value => (Key: keyOf(value), (T?)value)).OrderBy(static one => one.Key).ToArray();
        return With([.. sorted.Where((one, i) => i + 1 == sorted.Length || sorted[i + 1].Key != one.Key)]);
    }

    MapNeighbor NeighborOf(Leaf leaf, bool isLower) => new(leaf.Key, hashOf(leaf.Value),
        new MapProof([.. Prove(leaf.Key)!.Steps.Where(step => leaf.Key.Bit(step.Bit) == isLower)]));

    Stack<Node> NewStack()
    {
        var nodes = new Stack<Node>();
        if (_top is not null)
            nodes.Push(_top);
        return nodes;
    }

    IEnumerable<Leaf> LeavesFrom(Bytes32 first)
    {
        var nodes = NewStack();
        while (nodes.TryPeek(out var node))
        {
            if (Expand(nodes) is { } leaf && leaf.Key >= first)
                yield return leaf;
            else if (node is Branch branch && branch.High.Key <= first)
                nodes.Pop();
        }
    }

    /// <summary>Takes the top node if it is a leaf, and otherwise replaces it by its children, the lower one on top.
    /// </summary>
    static Leaf? Expand(Stack<Node> nodes)
    {
        var node = nodes.Pop();
        if (node is Branch branch)
        {
            nodes.Push(branch.High);
            nodes.Push(branch.Low);
        }
        return node as Leaf;
    }

    /// <param name="changes">By ascending keys.</param>
    Node? Apply(Node? node, ReadOnlySpan<(Bytes32 Key, T? Value)> changes)
    {
        if (changes.IsEmpty)
            return node;
        var (first, last, branch) = (changes[0].Key, changes[^1].Key, node as Branch);
        // The first bit in which the node's keys and the changes do not all agree.
        var bit = Math.Min(branch?.Bit ?? KeyBits,
            Math.Min(Bytes32.CommonBits(first, last), Bytes32.CommonBits(first, node?.Key ?? first)));
        if (bit == KeyBits)
        {
            Invariant.Require(changes.Length == 1, "the keys of a batch are distinct");
            return changes[0].Value is { } value
                ? new Leaf(first, value, MerkleHash.MapLeaf(first, hashOf(value))) : null;
        }
        var split = 0;
        while (split < changes.Length && !changes[split].Key.Bit(bit))
            split++;
        var (low, high) = branch?.Bit == bit ? (branch.Low, branch.High)
            : node?.Key.Bit(bit) == true ? (null, node) : (node, default(Node));
        var (newLow, newHigh) = (Apply(low, changes[..split]), Apply(high, changes[split..]));
        return ReferenceEquals(newLow, low) && ReferenceEquals(newHigh, high) ? node
            : newLow is null ? newHigh : newHigh is null ? newLow : new Branch(bit, newLow, newHigh);
    }

    /// <param name="Key">The lowest key below; all share the bits before the first branch.</param>
    /// <param name="Hash">The subtree's <see cref="MapRoot"/>.</param>
    abstract record Node(Bytes32 Key, Bytes32 Hash, int Count);

    sealed record Leaf(Bytes32 Key, T Value, Bytes32 Hash) : Node(Key, Hash, 1);

    sealed record Branch(int Bit, Node Low, Node High) : Node(
        Low.Key, MerkleHash.MapNode((ushort)Bit, Low.Hash, High.Hash), Low.Count + High.Count);
}
