using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Consensus;

/// <summary>The preconditions for leading: enough connected and responsive peers, and a clock that agrees with theirs.
/// Frames with timestamps from a wrong clock would all be undone.</summary>
/// <param name="peersMin">The number of responsive peers required.</param>
sealed class LeadingConditions(int peersMin)
{
    readonly HashSet<PeerId> _peers = [], _silent = [];
    ClockVerdict _clock;

    /// <summary>The number of connected peers.</summary>
    public int Peers => _peers.Count;

    /// <summary>Other members that are expected to run. Half of them are enough peers, so that a minority can
    /// fail.</summary>
    internal int OtherMembers { get; set; } = int.MaxValue;

    internal bool HasAllMembers => _peers.Count - _silent.Count >= OtherMembers;

    /// <summary>Why the node cannot lead, in one line; null if it can.</summary>
    public string? Fault
    {
        get
        {
            var needed = Math.Min(peersMin, OtherMembers - (OtherMembers / 2));
            if (_peers.Count < needed)
                return $"NoPeers: {_peers.Count} connected, at least {needed} needed to lead";
            if (_peers.Count - _silent.Count < needed)
                return $"Alone: {_silent.Count} of {_peers.Count} peers do not respond; check this machine's network";
            return _clock.IsOff ? $"Clock: {_clock.Text}" : null;
        }
    }

    public void OnConnected(PeerId peer) => _peers.Add(peer);

    public void OnGone(PeerId peer)
    {
        _peers.Remove(peer);
        _silent.Remove(peer);
    }

    /// <summary>The peer is connected but unresponsive.</summary>
    public void OnSilent(PeerId peer)
    {
        _peers.Add(peer);
        _silent.Add(peer);
    }

    public void OnHeard(PeerId peer) => _silent.Remove(peer);

    public void OnClock(ClockVerdict clock) => _clock = clock;
}
