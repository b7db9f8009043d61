using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Token buckets for the work that a node does for visitors: one for each peer, one for all bonded holders,
/// one for all others, and one for those of each network. New keys cost nothing, so they must not be able to use up
/// what proofs need, or what other networks do.</summary>
sealed class VisitorQuota
{
    public const int PeerUnitsPerSecond = 50, NetworkUnitsPerSecond = 100, GroupUnitsPerSecond = 500;

    /// <summary>A request costs one unit, and one more for each multiple of this that it or its response has.</summary>
    public const int UnitBytes = 16 << 10;

    /// <summary>Enough to download 60,000 offers at once.</summary>
    public static readonly TimeSpan PeerBurst = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan NetworkBurst = TimeSpan.FromSeconds(15), GroupBurst = TimeSpan.FromSeconds(6);

    readonly Dictionary<PeerId, TokenBucket> _peers = [];
    readonly Dictionary<IPNetwork, TokenBucket> _networks = [];
    readonly TokenBucket _bonded = TokenBucket.OfTicks(GroupBurst), _others = TokenBucket.OfTicks(GroupBurst);
    Instant _prunedAt;

    public int Peers => _peers.Count;

    /// <summary>Charges for a request, unless a bucket is empty.</summary>
    public bool TryAdmit(PeerOrigin from, bool isBonded, int bytes, Instant now)
    {
        Prune(now);
        if (IsEmpty(_peers.GetValueOrDefault(from.Peer))
            || (!isBonded && from.Network is { } network && IsEmpty(_networks.GetValueOrDefault(network)))
            || IsEmpty(isBonded ? _bonded : _others))
            return false;
        Charge(from, isBonded, UnitBytes + bytes, now);
        return true;

        bool IsEmpty(TokenBucket? bucket) => bucket?.Refill(now.SinceOrigin) <= 0;
    }

    public void Charge(PeerOrigin from, bool isBonded, int bytes, Instant now)
    {
        Take(isBonded ? _bonded : _others, GroupUnitsPerSecond);
        Take(BucketOf(_peers, from.Peer, PeerBurst), PeerUnitsPerSecond);
        if (!isBonded && from.Network is { } network)
            Take(BucketOf(_networks, network, NetworkBurst), NetworkUnitsPerSecond);

        void Take(TokenBucket bucket, int rate)
            => bucket.Take(bytes * TimeSpan.TicksPerSecond / UnitBytes / rate, now.SinceOrigin);
    }

    static TokenBucket BucketOf<TKey>(Dictionary<TKey, TokenBucket> buckets, TKey key, TimeSpan burst)
        where TKey : notnull => buckets.GetValueOrDefault(key) ?? (buckets[key] = TokenBucket.OfTicks(burst));

    void Prune(Instant now)
    {
        if (now - _prunedAt < GroupBurst)
            return;
        _prunedAt = now;
        foreach (var (peer, _) in _peers.Where(pair => pair.Value.IsFull(now.SinceOrigin)))
            _peers.Remove(peer);
        foreach (var (network, _) in _networks.Where(pair => pair.Value.IsFull(now.SinceOrigin)))
            _networks.Remove(network);
    }
}
