using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>Tracks outbound gossip channels and their retries: exponential backoff from 100 ms to 10 s, at most 4
/// retries in 10 minutes per connection. If identify lists no gossip protocol within 2 s, a channel is tried anyway,
/// since the list may predate the peer's router. Also buffers frames that arrive before their peer is known.</summary>
sealed class ChannelTracker
{
    public const int RetriesMax = 4;
    public const int EarlyFramesMax = 32;
    public const int EarlyPeersMax = 128;

    public static readonly TimeSpan RetryWindow = TimeSpan.FromMinutes(10);

    public static readonly TimeSpan AskAnywayAfter = TimeSpan.FromSeconds(2);

    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(10));

    readonly SortedDictionary<PeerId, Link> _links = [];
    readonly Dictionary<PeerId, List<(WireVersion, ReadOnlyMemory<byte>)>> _early = [];
    Instant? _deadline;
    bool _hasChanged;

    public IReadOnlyList<PeerId> Known => [.. _links.Keys];

    /// <summary>When <see cref="TakeDue"/> has something.</summary>
    public Instant? Deadline
    {
        get
        {
            if (!_hasChanged)
                return _deadline;
            _hasChanged = false;
            _deadline = null;
            foreach (var link in _links.Values)
            {
                foreach (var family in link.Families)
                {
                    if (family.RetryAt is { } at && (_deadline is null || at < _deadline))
                        _deadline = at;
                }
            }
            return _deadline;
        }
    }

    public bool IsKnown(PeerId peer) => _links.ContainsKey(peer);

    /// <summary>Returns the frames that came too early, oldest first.</summary>
    public IReadOnlyList<(WireVersion Version, ReadOnlyMemory<byte> Frame)> Add(PeerId peer, Instant now)
    {
        var link = new Link();
        if (_links.TryAdd(peer, link))
        {
            _hasChanged = true;
            var topics = link.Families[(int)KeyFamily.Topic];
            topics.Ids = [.. IdsOf(KeyFamily.Topic)];
            topics.RetryAt = now + AskAnywayAfter;
            topics.IsFirst = true;
        }
        return _early.Remove(peer, out var frames) ? frames : [];
    }

    public void Remove(PeerId peer)
    {
        _hasChanged |= _links.Remove(peer);
        _early.Remove(peer);
    }

    /// <summary>Keeps a frame of a peer that is not known yet; false when there are too many.</summary>
    public bool TryKeepEarly(PeerId peer, WireVersion version, ReadOnlyMemory<byte> frame)
    {
        if (!_early.TryGetValue(peer, out var frames))
        {
            if (_early.Count >= EarlyPeersMax)
                return false;
            _early.Add(peer, frames = []);
        }
        if (frames.Count >= EarlyFramesMax)
            return false;
        frames.Add((version, frame));
        return true;
    }

    /// <summary>The families to open now for a peer that speaks <paramref name="protocols"/>, each with the ids to
    /// propose. A family that the peer has just begun to list gets its retries back: a node connects before its router
    /// starts, and on a busy machine it can refuse all of them meanwhile.</summary>
    public IReadOnlyList<IReadOnlyList<string>> TakeWanted(PeerId peer, IReadOnlyList<string> protocols)
    {
        var wanted = new List<IReadOnlyList<string>>();
        if (!_links.TryGetValue(peer, out var link))
            return wanted;
        foreach (var family in link.Families)
        {
            string[] ids = [.. IdsOf(family.Family).Where(protocols.Contains)];
            (var wasListed, family.IsListed) = (family.IsListed, ids.Length > 0);
            if (!family.IsListed)
                continue;
            if (!wasListed)
                family.Retries.Clear();
            if (family.State != ChannelState.Closed || (wasListed && family.RetryAt is not null))
                continue;
            _hasChanged = true;
            family.RetryAt = null;
            family.IsFirst = false;
            family.State = ChannelState.Opening;
            family.Ids = ids;
            wanted.Add(ids);
        }
        return wanted;
    }

    public void Opened(PeerId peer, KeyFamily family)
    {
        if (_links.TryGetValue(peer, out var link))
            link.Families[(int)family].State = ChannelState.Open;
    }

    /// <summary>The channel did not open or is gone; it is tried again, after too many tries only once the window is
    /// over.</summary>
    public void Lost(PeerId peer, KeyFamily family, Instant now)
    {
        if (!_links.TryGetValue(peer, out var link) || link.Families[(int)family] is not { } lost
            || lost.State == ChannelState.Closed)
            return;
        _hasChanged = true;
        lost.State = ChannelState.Closed;
        lost.Retries.RemoveAll(at => now - at >= RetryWindow);
        if (lost.Retries.Count >= RetriesMax)
        {
            lost.RetryAt = lost.Retries[0] + RetryWindow;
            return;
        }
        lost.RetryAt = now + Pauses.At(lost.Retries.Count);
        lost.Retries.Add(now);
    }

    /// <summary>The peer has a new connection. Otherwise a peer that restarts five times would get no gossip for the
    /// rest of the window, and no frame could become final without its votes.</summary>
    public void ResetRetries(PeerId peer, Instant now)
    {
        foreach (var family in _links.GetValueOrDefault(peer)?.Families ?? [])
        {
            family.Retries.Clear();
            if (family.IsFirst || !(family.RetryAt > now + Pauses.First))
                continue;
            family.RetryAt = now + Pauses.First;
            _hasChanged = true;
        }
    }

    /// <summary>The channels to open again now.</summary>
    public IReadOnlyList<(PeerId Peer, IReadOnlyList<string> Ids)> TakeDue(Instant now)
    {
        var due = new List<(PeerId, IReadOnlyList<string>)>();
        if (!(Deadline <= now))
            return due;
        _hasChanged = true;
        foreach (var (peer, link) in _links)
        {
            foreach (var family in link.Families.Where(family => family.RetryAt <= now))
            {
                family.RetryAt = null;
                family.IsFirst = false;
                family.State = ChannelState.Opening;
                due.Add((peer, family.Ids));
            }
        }
        return due;
    }

    public bool IsOpen(PeerId peer, KeyFamily family)
        => _links.TryGetValue(peer, out var link) && link.Families[(int)family].State == ChannelState.Open;

    static IEnumerable<string> IdsOf(KeyFamily family)
        => WireVersion.All.Where(version => version.Family == family).Select(version => version.ProtocolId);

    enum ChannelState
    {
        Closed,
        Opening,
        Open,
    }

    sealed class Link
    {
        public FamilyLink[] Families { get; } = [new(KeyFamily.Topic), new(KeyFamily.Mask)];
    }

    sealed class FamilyLink(KeyFamily family)
    {
        public KeyFamily Family { get; } = family;

        public ChannelState State { get; set; }

        public IReadOnlyList<string> Ids { get; set; } = [];

        public Instant? RetryAt { get; set; }

        /// <summary>The scheduled attempt is the first one, not a retry.</summary>
        public bool IsFirst { get; set; }

        /// <summary>The peer's newest identify message names a protocol of this family.</summary>
        public bool IsListed { get; set; }

        public List<Instant> Retries { get; } = [];
    }
}
