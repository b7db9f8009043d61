using System.Collections;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>A persistent Merkle trie with 32-byte keys that keeps its <see cref="MapRoot"/> current, at one hash per
/// level for each change. Every frame of every branch has its own version, sharing the unchanged nodes. Keys are
/// hashes, so the trie is shallow.</summary>
/// <param name="hashOf">Hashes a value.</param>
public sealed class MerkleMap<T>(Func<T, Bytes32> hashOf) : IReadOnlyCollection<T> where T : class
{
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

    public MerkleMap<T> With(Bytes32 key, T value)
    {
        var leaf = LeafOf(key, value);
        return new MerkleMap<T>(hashOf) { _top = _top is null ? leaf : Put(_top, leaf) };
    }

    public MerkleMap<T> Without(Bytes32 key)
        => Find(key) is null ? this : new MerkleMap<T>(hashOf) { _top = Take(_top!, key) };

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

    /// <summary>Adds many values; the last one of a key wins. An empty map takes ascending keys at two hashes each.
    /// </summary>
    internal MerkleMap<T> WithAll(IEnumerable<T> values, Func<T, Bytes32> keyOf)
    {
        var leaves = values.Select(value => LeafOf(keyOf(value), value)).ToArray();
        if (leaves.Length == 0)
            return this;
        var isAscending = leaves.Zip(leaves.Skip(1)).All(static pair => pair.First.Key < pair.Second.Key);
        var top = _top is null && isAscending ? Build(leaves) : leaves.Aggregate(_top ?? leaves[0], Put);
        return new MerkleMap<T>(hashOf) { _top = top };
    }

    Leaf LeafOf(Bytes32 key, T value) => new(key, value, MerkleHash.MapLeaf(key, hashOf(value)));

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

    static Node Build(ReadOnlySpan<Leaf> sorted)
    {
        if (sorted.Length == 1)
            return sorted[0];
        var (bit, split) = (Bytes32.CommonBits(sorted[0].Key, sorted[^1].Key), 1);
        while (!sorted[split].Key.Bit(bit))
            split++;
        return new Branch(bit, Build(sorted[..split]), Build(sorted[split..]));
    }

    static Node Put(Node node, Leaf leaf)
    {
        var differs = Bytes32.CommonBits(node.Key, leaf.Key);
        if (node is Branch branch && differs >= branch.Bit)
        {
            return leaf.Key.Bit(branch.Bit)
                ? new Branch(branch.Bit, branch.Low, Put(branch.High, leaf))
                : new Branch(branch.Bit, Put(branch.Low, leaf), branch.High);
        }
        return node.Key == leaf.Key ? leaf
            : leaf.Key.Bit(differs) ? new Branch(differs, node, leaf) : new Branch(differs, leaf, node);
    }

    static Node? Take(Node node, Bytes32 key)
    {
        if (node is not Branch branch)
            return null;
        var (low, high) = key.Bit(branch.Bit)
            ? (branch.Low, Take(branch.High, key))
            : (Take(branch.Low, key), branch.High);
        return low is null ? high : high is null ? low : new Branch(branch.Bit, low, high);
    }

    /// <param name="Key">The lowest key below; all share the bits before the first branch.</param>
    /// <param name="Hash">The subtree's <see cref="MapRoot"/>.</param>
    abstract record Node(Bytes32 Key, Bytes32 Hash, int Count);

    sealed record Leaf(Bytes32 Key, T Value, Bytes32 Hash) : Node(Key, Hash, 1);

    sealed record Branch(int Bit, Node Low, Node High) : Node(
        Low.Key, MerkleHash.MapNode((ushort)Bit, Low.Hash, High.Hash), Low.Count + High.Count);
}
