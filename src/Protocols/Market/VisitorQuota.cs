using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Leaky buckets for the work that a node does for visitors: one for each peer, one for all bonded holders,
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

    readonly Dictionary<PeerId, Instant> _emptyAt = [];
    readonly Dictionary<IPNetwork, Instant> _networkEmptyAt = [];
    Instant _bondedEmptyAt, _othersEmptyAt, _prunedAt;

    public int Peers => _emptyAt.Count;

    /// <summary>Charges for a request, unless a bucket is full.</summary>
    public bool TryAdmit(PeerOrigin from, bool isBonded, int bytes, Instant now)
    {
        Prune(now);
        if (_emptyAt.GetValueOrDefault(from.Peer) - now >= PeerBurst
            || (!isBonded && from.Network is { } network
                && _networkEmptyAt.GetValueOrDefault(network) - now >= NetworkBurst)
            || (isBonded ? _bondedEmptyAt : _othersEmptyAt) - now >= GroupBurst)
            return false;
        Charge(from, isBonded, UnitBytes + bytes, now);
        return true;
    }

    public void Charge(PeerOrigin from, bool isBonded, int bytes, Instant now)
    {
        ref var group = ref isBonded ? ref _bondedEmptyAt : ref _othersEmptyAt;
        group = Filled(group, GroupUnitsPerSecond);
        _emptyAt[from.Peer] = Filled(_emptyAt.GetValueOrDefault(from.Peer), PeerUnitsPerSecond);
        if (!isBonded && from.Network is { } network)
            _networkEmptyAt[network] = Filled(_networkEmptyAt.GetValueOrDefault(network), NetworkUnitsPerSecond);

        Instant Filled(Instant emptyAt, int rate)
            => (emptyAt > now ? emptyAt : now) + TimeSpan.FromTicks(bytes * TimeSpan.TicksPerSecond / UnitBytes / rate);
    }

    void Prune(Instant now)
    {
        if (now - _prunedAt < GroupBurst)
            return;
        _prunedAt = now;
        foreach (var (peer, _) in _emptyAt.Where(pair => pair.Value <= now))
            _emptyAt.Remove(peer);
        foreach (var (network, _) in _networkEmptyAt.Where(pair => pair.Value <= now))
            _networkEmptyAt.Remove(network);
    }
}
