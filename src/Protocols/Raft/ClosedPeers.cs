using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>Finds the peers whose process has ended: their connection closed while they were sending, and they have not
/// come back. One that falls silent first may only be slow or cut off, and is left to the timeouts.</summary>
sealed class ClosedPeers
{
    /// <summary>After the second time, this node may be the one that was away.</summary>
    static readonly TimeSpan ClosedMin = TimeSpan.FromSeconds(3), ClosedMax = TimeSpan.FromSeconds(10);

    readonly Dictionary<Bytes32, TimeSpan> _heard = [];
    readonly SortedDictionary<Bytes32, TimeSpan> _closed = [];

    public void OnMessage(Bytes32 peer, TimeSpan now)
    {
        _heard[peer] = now;
        _closed.Remove(peer);
    }

    public void OnClosed(Bytes32 peer, TimeSpan now)
    {
        if (_heard.Remove(peer, out var heard) && now - heard < ClosedMin)
            _closed[peer] = now;
    }

    public Bytes32[] At(TimeSpan now) => _closed.Count == 0 ? []
        : [.. _closed.Where(one => now - one.Value >= ClosedMin && now - one.Value < ClosedMax).Select(one => one.Key)];
}
