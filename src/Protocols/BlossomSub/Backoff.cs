using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>Until when a peer must not be grafted on a key, by either side. It outlives the connection.</summary>
sealed class Backoff(int max)
{
    readonly Dictionary<(Key, PeerId), Entry> _entries = [];

    public int Count => _entries.Count;

    /// <summary>Starts or renews; a later end already set stays.</summary>
    public void Set(Key key, PeerId peer, Instant now, TimeSpan duration)
    {
        var end = now + duration;
        if (_entries.TryGetValue((key, peer), out var old) && old.End > end)
            end = old.End;
        Keep(key, peer, new(now, end, end));
    }

    /// <summary>The peer left the key, so its PRUNE is in flight, perhaps after its next SUBSCRIBE (js-libp2p). Delays
    /// only our own GRAFTs; the PRUNE will set the peer's backoff.</summary>
    public void Expect(Key key, PeerId peer, Instant now, TimeSpan duration)
    {
        var free = now + duration;
        if (!_entries.TryGetValue((key, peer), out var old))
            Keep(key, peer, new(now, now, free));
        else if (old.Free < free)
            Keep(key, peer, old with { Free = free });
    }

    /// <summary>Whether a GRAFT from the peer breaks it.</summary>
    /// <param name="since">How long ago the PRUNE was.</param>
    /// <param name="duration">What the PRUNE said.</param>
    public bool IsBroken(Key key, PeerId peer, Instant now, out TimeSpan since, out TimeSpan duration)
    {
        (since, duration) = (default, default);
        if (!_entries.TryGetValue((key, peer), out var entry) || now >= entry.End)
            return false;
        (since, duration) = (now - entry.Start, entry.End - entry.Start);
        return true;
    }

    /// <summary>Our GRAFTs wait a few extra heartbeats, to allow for clock drift and latency.</summary>
    public bool Blocks(Key key, PeerId peer) => _entries.ContainsKey((key, peer));

    public void Expire(Instant now, TimeSpan slack)
    {
        foreach (var (place, entry) in _entries)
        {
            if (now >= entry.Free + slack)
                _entries.Remove(place);
        }
    }

    void Keep(Key key, PeerId peer, Entry entry)
    {
        if (_entries.Count >= max && !_entries.ContainsKey((key, peer)))
            _entries.Remove(_entries.MinBy(e => e.Value.Free).Key);
        _entries[(key, peer)] = entry;
    }

    /// <param name="Start">When the PRUNE came or went.</param>
    /// <param name="End">Until then a GRAFT of the peer breaks it.</param>
    /// <param name="Free">Until then, and a little longer, own GRAFTs wait.</param>
    readonly record struct Entry(Instant Start, Instant End, Instant Free);
}
