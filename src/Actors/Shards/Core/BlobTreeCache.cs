using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Caches the Merkle trees of newly stored blobs, computed while the bytes were in memory, so that the shard
/// that references a blob need not read it from disk.</summary>
sealed class BlobTreeCache
{
    /// <summary>The capacity; the oldest tree is evicted. The tree of a 1 MiB blob takes 600 bytes.</summary>
    const int Max = 8192;

    readonly Lock _gate = new();
    readonly Dictionary<BlobRef, PrunedTree> _trees = [];
    readonly Queue<BlobRef> _inOrder = new();

    public void Add(Bytes32 hash, ReadOnlyMemory<byte> data, PrunedTree? known = null)
    {
        var blob = new BlobRef(hash, (uint)data.Length);
        var tree = known ?? BlobTrees.Hash(data);
        lock (_gate)
        {
            if (!_trees.TryAdd(blob, tree))
                return;
            _inOrder.Enqueue(blob);
            if (_inOrder.Count > Max)
                _trees.Remove(_inOrder.Dequeue());
        }
    }

    public PrunedTree? Take(BlobRef blob)
    {
        lock (_gate)
            return _trees.Remove(blob, out var tree) ? tree : null;
    }
}
