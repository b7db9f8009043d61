using Akka.Actor;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Net;

/// <summary>Schedules outbound dials. Kept (persistent) addresses are dialled whenever their peer is disconnected;
/// those of a <see cref="DialOnce"/> until one answers or all have failed. As in Happy Eyeballs, a peer's best address
/// gets a short head start before the next is tried in parallel. A failed address backs off exponentially from 0.2 s to
/// 30 s, plus up to 25% jitter. An unresponsive peer is dialled as if disconnected, with backoff capped at 1 s. Pure:
/// time and randomness are parameters.</summary>
sealed class DialScheduler
{
    internal const string InProgress = "it is being dialled";

    readonly List<Entry> _entries = [], _underWay = [];
    readonly Dictionary<Multiaddr, DialBackoff> _failed = [];
    readonly HashSet<PeerId> _connected = [], _silent = [];
    readonly Queue<long> _useless = new();
    readonly Queue<(DialRequest Wish, string? Fault)> _over = new();
    long _lastAttempt;

    /// <summary>Kept addresses.</summary>
    internal int Count => _entries.Count(entry => entry is { Request: null, IsLearned: false });

    internal int InFlight => _underWay.Count;

    /// <summary>When the next dial is due; null if all peers are connected or being dialled.</summary>
    internal Instant? Deadline => Next() is var (_, at) ? at : null;

    internal bool IsKept(PeerId peer)
        => _entries.Exists(entry => entry.Peer == peer && entry is { Request: null, IsLearned: false });

    /// <summary>False when it is known or there are too many.</summary>
    internal bool Add(Multiaddr address, Instant now, PeerSource source = PeerSource.Configured)
    {
        if (_entries.Find(entry => entry.Address == address && entry.Request is null) is { } known)
        {
            var wasLearned = known.IsLearned;
            known.IsLearned = false;
            return wasLearned;
        }
        if (Count >= NetLimits.KeptAddressesMax)
            return false;
        _entries.Add(new Entry(address, source, new DialBackoff { Until = now }));
        return true;
    }

    /// <summary>Returns null if the dial is scheduled, else the reason for refusing it.</summary>
    internal string? AddOnce(DialOnce dial, IActorRef asker, Instant now)
    {
        var wish = new DialRequest(dial.Addresses[0], asker);
        if (_entries.Exists(entry => entry.Request?.Address == wish.Address))
            return InProgress;
        if (_entries.Where(entry => entry.Request is not null).DistinctBy(entry => entry.Request).Count()
            >= NetLimits.OnceDialsMax)
            return "too many dials wait";
        var before = _entries.Count;
        foreach (var address in dial.Addresses.Distinct().Take(OwnAddresses.Max))
        {
            if (!_failed.TryGetValue(address, out var rest))
                rest = new DialBackoff { Until = now };
            if (rest.Until <= now)
                _entries.Add(new Entry(address, dial.Source, rest) { Request = wish, BackoffMax = dial.BackoffMax });
        }
        return _entries.Count > before ? null : "it failed a moment ago";
    }

    /// <summary>Replaces the additional addresses that a kept peer advertises.</summary>
    internal void Learn(PeerId peer, IEnumerable<Multiaddr> told, Instant now)
    {
        if (_entries.Find(entry => entry.Peer == peer && entry.Request is null) is not { } kept)
            return;
        Multiaddr[] addresses = [.. told.Select(address => address.WithPeer(peer)).Distinct()
            .Take(OwnAddresses.Max)];
        _entries.RemoveAll(entry => entry is { IsLearned: true, Attempt: null } && entry.Peer == peer
            && !addresses.Contains(entry.Address));
        foreach (var address in addresses)
        {
            if (!_entries.Exists(entry => entry.Peer == peer && entry.Request is null
                && entry.Address.WithPeer(peer) == address))
                _entries.Add(new Entry(address, kept.Source, new DialBackoff { Until = now }) { IsLearned = true });
        }
    }

    /// <summary>Addresses to dial now, each with the number of its attempt.</summary>
    internal IReadOnlyList<(Multiaddr Address, long Attempt)> TakeDue(Instant now)
    {
        var due = new List<(Multiaddr, long)>();
        while (Next() is var (entry, at) && at <= now)
        {
            entry.IsFirst = LatestInFlight(entry) is null;
            (entry.Attempt, entry.StartedAt, entry.IsUseless, entry.IsStopped) = (++_lastAttempt, now, false, false);
            _underWay.Add(entry);
            due.Add((entry.Address, _lastAttempt));
        }
        return due;
    }

    /// <summary>Attempts to cancel, because their peer is now connected. Their outcome is still reported.</summary>
    internal IEnumerable<long> TakeRedundant()
    {
        while (_useless.TryDequeue(out var attempt))
            yield return attempt;
    }

    /// <summary>Finished one-off dials; the fault is null if the peer was reached.</summary>
    internal IEnumerable<(DialRequest Wish, string? Fault)> TakeFinished()
    {
        while (_over.TryDequeue(out var over))
            yield return over;
    }

    /// <summary>Returns the address, or null if the attempt had become redundant.</summary>
    internal Multiaddr? OnFailed(long attempt, Instant now, double chance, string reason = "")
    {
        if (End(attempt) is not { } entry)
            return null;
        if (entry.IsUseless)
            return null;
        entry.Backoff.WasReached = false;
        entry.Backoff.Lengthen(now, chance,
            entry.Peer is { } peer && _silent.Contains(peer) ? NetLimits.RedialSilentMax : entry.BackoffMax);
        if (entry.Request is { } wish)
        {
            Remember(entry);
            _entries.Remove(entry);
            if (!_entries.Exists(other => other.Request == wish))
                _over.Enqueue((wish, reason));
        }
        return entry.Address;
    }

    /// <summary>A dial reached a peer. An address that leads to ourselves is not dialled again. Returns how we came to
    /// know of the peer.</summary>
    internal PeerSource OnReached(long attempt, PeerId peer, bool isSelf)
    {
        if (End(attempt) is not { } entry)
            return PeerSource.Configured;
        (entry.Peer, entry.IsSelf, entry.Backoff.WasReached) = (peer, isSelf, true);
        _failed.Remove(entry.Address);
        if (entry.Request is { } wish)
            Finish(wish, isSelf ? "that is ourselves" : null);
        return entry.Source;
    }

    /// <param name="isInbound">If true, dials to the peer continue. Two nodes that dial each other simultaneously would
    /// otherwise both cancel and be left with no connection.</param>
    internal void OnPeerConnected(PeerId peer, Instant now, bool isInbound = false)
    {
        _connected.Add(peer);
        _silent.Remove(peer);
        var entries = _entries.FindAll(entry => entry.Peer == peer);
        foreach (var entry in entries)
        {
            entry.Backoff.ConnectedAt = now;
            entry.IsUseless = true;
            if (!isInbound)
                Drop(entry);
        }
        foreach (var wish in entries.Select(static entry => entry.Request).OfType<DialRequest>())
            Finish(wish, null, stops: !isInbound);
    }

    /// <summary>The peer's connections are still open, but nothing arrives on them.</summary>
    internal void OnPeerSilent(PeerId peer, Instant now)
    {
        _connected.Remove(peer);
        _silent.Add(peer);
        foreach (var entry in _entries.Where(entry => entry.Peer == peer))
            (entry.Backoff.Failures, entry.Backoff.Until) = (0, now);
    }

    internal void OnPeerGone(PeerId peer, Instant now, double chance)
    {
        _connected.Remove(peer);
        var wasSilent = _silent.Remove(peer);
        foreach (var entry in _entries.Where(entry => entry.Peer == peer))
        {
            if (wasSilent || (entry.Backoff.ConnectedAt is { } since && now - since >= NetLimits.RedialSettled))
                entry.Backoff.Failures = 0;
            entry.Backoff.ConnectedAt = null;
            entry.Backoff.Lengthen(now, chance, NetLimits.RedialMax);
        }
    }

    /// <summary>The entry that is dialled next, and when; among equals the best address.</summary>
    (Entry Entry, Instant At)? Next()
    {
        var keptMayStart = _underWay.Count(entry
            => entry is { IsFirst: true, Request: null }) < NetLimits.DialsAtOnceMax;
        var onceMayStart = _underWay.Count(entry => entry is { IsFirst: true, Request: not null })
            < NetLimits.OnceDialsAtOnceMax;
        (Entry Entry, Instant At)? next = null;
        foreach (var entry in _entries)
        {
            if (entry.Attempt is not null || entry.IsSelf || (entry.Peer is { } peer && _connected.Contains(peer)))
                continue;
            var beside = LatestInFlight(entry);
            if (beside is null && !(entry.Request is null ? keptMayStart : onceMayStart))
                continue;
            var at = entry.Backoff.Until;
            if (beside is not null && beside.StartedAt + NetLimits.DialHeadStart is var later && later > at)
                at = later;
            if (next is not var (best, first) || at < first || (at == first && entry.Rank.CompareTo(best.Rank) < 0))
                next = (entry, at);
        }
        return next;
    }

    /// <summary>The most recently started dial in flight to the same peer.</summary>
    Entry? LatestInFlight(Entry entry)
    {
        for (var i = _underWay.Count - 1; i >= 0; i--)
        {
            var other = _underWay[i];
            if (entry.Peer is { } peer
                ? peer == other.Peer : entry.Request is not null && entry.Request == other.Request)
                return other;
        }
        return null;
    }

    Entry? End(long attempt)
    {
        if (_underWay.Find(entry => entry.Attempt == attempt) is not { } entry)
            return null;
        _underWay.Remove(entry);
        entry.Attempt = null;
        return entry;
    }

    /// <summary>Completes a one-off dial and removes its addresses.</summary>
    void Finish(DialRequest wish, string? fault, bool stops = true)
    {
        var rest = _entries.FindAll(entry => entry.Request == wish);
        if (rest.Count == 0)
            return;
        if (stops)
            rest.ForEach(Drop);
        _entries.RemoveAll(entry => entry.Request == wish);
        _over.Enqueue((wish, fault));
    }

    void Drop(Entry entry)
    {
        if (entry is not { Attempt: { } attempt, IsStopped: false })
            return;
        entry.IsUseless = entry.IsStopped = true;
        _useless.Enqueue(attempt);
    }

    /// <summary>Keeps the backoff of a failed address, in case it is advertised again.</summary>
    void Remember(Entry entry)
    {
        if (_failed.Count >= NetLimits.FailedAddressesMax)
            _failed.Remove(_failed.MinBy(pair => pair.Value.Until).Key);
        _failed[entry.Address] = entry.Backoff;
    }

    /// <summary>A request to dial a peer once.</summary>
    /// <param name="address">The first address, which identifies the request.</param>
    /// <param name="asker">Receives the outcome.</param>
    internal sealed class DialRequest(Multiaddr address, IActorRef asker)
    {
        public Multiaddr Address { get; } = address;

        public IActorRef Asker { get; } = asker;
    }

    /// <summary>The backoff state of one address.</summary>
    sealed class DialBackoff
    {
        public int Failures { get; set; }

        public Instant Until { get; set; }

        public Instant? ConnectedAt { get; set; }

        public bool WasReached { get; set; }

        public void Lengthen(Instant now, double chance, TimeSpan most)
        {
            var delay = new ExponentialBackoff(NetLimits.RedialMin, most).At(Failures++);
            Until = now + delay * (1 + chance / 4);
        }
    }

    sealed class Entry(Multiaddr address, PeerSource source, DialBackoff rest)
    {
        public Multiaddr Address { get; } = address;

        public PeerSource Source { get; } = source;

        public DialBackoff Backoff { get; } = rest;

        public TimeSpan BackoffMax { get; init; } = NetLimits.RedialMax;

        public PeerId? Peer { get; set; } = address.Peer;

        /// <summary>Null for a kept address.</summary>
        public DialRequest? Request { get; init; }

        /// <summary>Learned from the peer's identify message, not configured.</summary>
        public bool IsLearned { get; set; }

        public bool IsSelf { get; set; }

        public long? Attempt { get; set; }

        public Instant StartedAt { get; set; }

        /// <summary>No other address of the peer was under way.</summary>
        public bool IsFirst { get; set; }

        /// <summary>The peer was connected while this was under way.</summary>
        public bool IsUseless { get; set; }

        public bool IsStopped { get; set; }

        /// <summary>Prefers direct addresses, then those that worked before, then nearer ones, then IPv6.</summary>
        public (bool, bool, Reach, bool) Rank
            => (Address.Relay is not null, !Backoff.WasReached, Address.Reach, Address.Kind == HostKind.Ip4);
    }
}
