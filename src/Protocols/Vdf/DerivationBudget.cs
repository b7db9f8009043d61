using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Vdf;

/// <summary>A per-peer token bucket that limits discriminant derivations. A bogus challenge costs 160 ms of processor
/// time at 2048 bits.</summary>
sealed class DerivationBudget
{
    /// <summary>The limit on tracked peers. At the limit full buckets are dropped, which loses nothing; if none is
    /// full, a new peer is refused.</summary>
    public const int PeersMax = 4096;

    readonly Dictionary<PeerId, TokenBucket> _peers = [];
    readonly int _burst;
    readonly TimeSpan _refill;

    public DerivationBudget(int burst, TimeSpan refill)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(burst, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(refill, TimeSpan.Zero);
        (_burst, _refill) = (burst, refill);
    }

    public int Peers => _peers.Count;

    /// <summary>Takes one derivation from the peer's bucket; false when it is empty.</summary>
    public bool TryTake(PeerId peer, Instant now)
    {
        if (!_peers.ContainsKey(peer) && _peers.Count == PeersMax && !Forget(now))
            return false;
        var bucket = _peers.GetValueOrDefault(peer) ?? (_peers[peer] = TokenBucket.OfTicks(_burst * _refill));
        return bucket.TryTake(_refill.Ticks, now.SinceOrigin);
    }

    bool Forget(Instant now)
    {
        foreach (var (peer, _) in _peers.Where(one => one.Value.IsFull(now.SinceOrigin)))
            _peers.Remove(peer);
        return _peers.Count < PeersMax;
    }
}
