using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Consensus;

/// <summary>What around a node keeps it from leading: peers that are not there or cannot be heard, and a clock that is
/// not theirs: frames with its stamps would all be undone.</summary>
/// <param name="peersMin">Peers that must be heard.</param>
public sealed class Surroundings(int peersMin)
{
    readonly HashSet<PeerId> _peers = [], _silent = [];
    ClockVerdict _clock;

    /// <summary>Connected ones.</summary>
    public int Peers => _peers.Count;

    /// <summary>Other members that are expected to run. No more peers than these are required.</summary>
    internal int OtherMembers { get; set; } = int.MaxValue;

    /// <summary>In one line, or null.</summary>
    public string? Fault
    {
        get
        {
            var needed = Math.Min(peersMin, OtherMembers);
            if (_peers.Count < needed)
                return $"NoPeers: {_peers.Count} of at least {needed} to lead";
            if (_peers.Count - _silent.Count < needed)
                return $"Alone: {_silent.Count} of {_peers.Count} peers cannot be heard; see this machine's network";
            return _clock.IsOff ? $"Clock: {_clock.Text}" : null;
        }
    }

    public void OnConnected(PeerId peer) => _peers.Add(peer);

    public void OnGone(PeerId peer)
    {
        _peers.Remove(peer);
        _silent.Remove(peer);
    }

    /// <summary>It is connected, and nothing comes from it.</summary>
    public void OnSilent(PeerId peer)
    {
        _peers.Add(peer);
        _silent.Add(peer);
    }

    public void OnHeard(PeerId peer) => _silent.Remove(peer);

    public void OnClock(ClockVerdict clock) => _clock = clock;
}
