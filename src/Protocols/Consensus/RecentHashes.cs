using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A bounded set of hashes with FIFO eviction.</summary>
sealed class RecentHashes(int max)
{
    readonly HashSet<Bytes32> _all = [];
    readonly Queue<Bytes32> _order = new();

    public int Count => _all.Count;

    public bool Contains(Bytes32 hash) => _all.Contains(hash);

    public void Add(Bytes32 hash)
    {
        if (!_all.Add(hash))
            return;
        _order.Enqueue(hash);
        if (_order.Count > max)
            _all.Remove(_order.Dequeue());
    }
}
