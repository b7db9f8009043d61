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
        var leaf = new Leaf(key, value, MerkleHash.MapLeaf(key, hashOf(value)));
        return new MerkleMap<T>(hashOf) { _top = _top is null ? leaf : Put(_top, leaf) };
    }

    public MerkleMap<T> Without(Bytes32 key)
        => Find(key) is null ? this : new MerkleMap<T>(hashOf) { _top = Take(_top!, key) };

    /// <summary>By ascending keys.</summary>
    public IEnumerator<T> GetEnumerator()
    {
        var nodes = new Stack<Node>();
        if (_top is not null)
            nodes.Push(_top);
        while (nodes.TryPop(out var node))
        {
            if (node is Branch branch)
            {
                nodes.Push(branch.High);
                nodes.Push(branch.Low);
            }
            else
            {
                yield return ((Leaf)node).Value;
            }
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    static Node Put(Node node, Leaf leaf)
    {
        var differs = 0;
        while (differs < 8 * Bytes32.Length && node.Key.Bit(differs) == leaf.Key.Bit(differs))
            differs++;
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

    /// <param name="Key">The key of any leaf below; all share the bits before the first branch.</param>
    /// <param name="Hash">The subtree's <see cref="MapRoot"/>.</param>
    abstract record Node(Bytes32 Key, Bytes32 Hash, int Count);

    sealed record Leaf(Bytes32 Key, T Value, Bytes32 Hash) : Node(Key, Hash, 1);

    sealed record Branch(int Bit, Node Low, Node High) : Node(
        Low.Key, MerkleHash.MapNode((ushort)Bit, Low.Hash, High.Hash), Low.Count + High.Count);
}
