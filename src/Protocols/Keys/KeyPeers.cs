using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>What the connected peers have said of their key histories, and which of them may therefore be trusted. A
/// node that was away may have missed a revocation. It clears a peer only when the members that it has not heard are
/// too few to have revoked it. A cleared peer stays so while its connection lasts.</summary>
sealed class KeyPeers(KeyAcceptor own)
{
    /// <summary>So many other members always suffice, since a node of a large network is not connected to a majority.
    /// Up to seven members, the rule never needs more.</summary>
    const int WitnessesMax = 2;

    readonly SortedSet<Bytes32> _connected = [], _cleared = [], _refusing = [], _justRefused = [];
    readonly SortedDictionary<Bytes32, KeyHistory> _histories = [];

    public IReadOnlyCollection<Bytes32> Connected => _connected;

    /// <summary>The members, active or not.</summary>
    public IReadOnlyList<Bytes32> Members { get; set; } = [];

    /// <summary>Whether the chain's rules can kick an excluded member. Until then, no key history changes.</summary>
    public bool AreChangesAllowed { get; set; }

    KeyHistory History => own.Ring.History;

    public KeyHistory? HistoryOf(Bytes32 node) => node == own.Self ? History : _histories.GetValueOrDefault(node);

    public void OnConnected(Bytes32 peer) => _connected.Add(peer);

    public void OnDisconnected(Bytes32 peer)
    {
        _connected.Remove(peer);
        OnReconnected(peer);
    }

    /// <summary>The new connection may come from another machine with the peer's key.</summary>
    public void OnReconnected(Bytes32 peer)
    {
        _cleared.Remove(peer);
        Forget(peer);
    }

    /// <summary>What the peer said may be outdated.</summary>
    public void Forget(Bytes32 peer)
    {
        _histories.Remove(peer);
        _refusing.Remove(peer);
        _justRefused.Remove(peer);
    }

    /// <param name="history">Null if the peer excludes this node.</param>
    public void OnHeard(Bytes32 peer, KeyHistory? history)
    {
        Forget(peer);
        if (!_connected.Contains(peer) || !Matters(peer))
            return;
        if (history is not null)
        {
            _histories[peer] = history;
            return;
        }
        _refusing.Add(peer);
        _justRefused.Add(peer);
    }

    /// <summary>A peer may have refused because its chain was too far behind to check this node's admission.</summary>
    public void RetryRefusals() => _justRefused.Clear();

    public bool NeedsComparing(Bytes32 peer)
        => AreChangesAllowed && Matters(peer) && !_justRefused.Contains(peer) && HistoryOf(peer)?.Hash != History.Hash;

    /// <summary>Clears the peers that can be cleared now.</summary>
    public TrustView Review()
    {
        if (own.Voters.Count == 0)
            return TrustView.Unknown;
        var answered = _histories.Keys.Where(own.IsVoter).ToList();
        var heard = answered.FindAll(KnowsNoMore);
        var others = own.Voters.Where(voter => voter != own.Self).ToList();
        var unheard = others.Where(voter => !History.Excludes(voter)).Except(heard).ToHashSet();
        var isConfirmed = !AreChangesAllowed || own.IsMajority([own.Self, .. heard]);
        var cleared = Members.Where(member => _cleared.Contains(member) || IsClear(member)).ToHashSet();
        _cleared.UnionWith(_connected.Where(cleared.Contains));
        return new TrustView(cleared, History.IsEmpty && IsClear(Bytes32.Zero) && Members.All(cleared.Contains))
        {
            IsConfirmed = isConfirmed,
            LacksWitnesses = !heard.TrueForAll(cleared.Contains),
            MayBeBehind = !isConfirmed || answered.Count > heard.Count || own.State.Accepted is not null,
            IsExcluded = answered.Count == 0 && _refusing.Any(own.IsVoter),
        };

        // A node that reaches a quorum has therefore compared its keys with one.
        bool IsClear(Bytes32 peer) => !AreChangesAllowed || ((isConfirmed || KnowsNoMore(peer)) && IsVouched(peer));

        // The others may have evicted this node, after which a majority of them alone decides.
        bool IsVouched(Bytes32 peer) => heard.Count(one => one != peer) >= WitnessesMax
            || unheard.Count - (unheard.Contains(peer) ? 1 : 0) <= others.Count / 2;
    }

    bool KnowsNoMore(Bytes32 peer) => HistoryOf(peer) is { } known && History.StartsWith(known);

    bool Matters(Bytes32 peer) => !History.Excludes(peer) && (Members.Contains(peer) || History.Admits(peer));
}
