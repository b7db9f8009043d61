using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>Batches of <paramref name="Author"/> from <paramref name="From"/> on are to be asked of a peer.</summary>
readonly record struct Pull(Bytes32 Peer, Bytes32 Author, ulong From);

/// <summary>A reader that waited for this replica to catch up: done, or no longer possible in time.</summary>
readonly record struct CatchUpOutcome(long Ticket, bool CaughtUp);

/// <summary>Anti-entropy for one shard: tracks the other replicas' versions and chooses what to pull from which. One
/// pull is in flight at a time, and a failed peer is skipped for a while.</summary>
sealed class PullPlan
{
    public static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>Readers that wait at once; more are refused.</summary>
    public const int WaitersMax = 1024;

    readonly SortedDictionary<Bytes32, Source> _sources = [];
    readonly List<Waiter> _waiters = [];
    readonly Queue<CatchUpOutcome> _outcomes = new();

    public bool IsOpen { get; private set; }

    public bool IsFull => _waiters.Count >= WaitersMax;

    /// <summary>Replaces the versions that a peer has reported.</summary>
    public void OnVersions(Bytes32 peer, VersionVector versions)
    {
        var source = _sources.GetValueOrDefault(peer) ?? new Source();
        source.Versions = versions;
        _sources[peer] = source;
    }

    /// <summary>The versions that a peer last reported; empty if it has not.</summary>
    public VersionVector VersionsOf(Bytes32 peer) => _sources.GetValueOrDefault(peer)?.Versions ?? VersionVector.Empty;

    /// <summary>Drops the peers that are no longer replicas.</summary>
    public void Keep(IReadOnlyCollection<Bytes32> peers)
    {
        foreach (var gone in _sources.Keys.Where(peer => !peers.Contains(peer)).ToList())
            _sources.Remove(gone);
    }

    /// <summary>A reader waits until this replica covers <paramref name="target"/>.</summary>
    public void Wait(long ticket, VersionVector target, VersionVector own, Instant deadline)
    {
        Invariant.Require(!IsFull, "a full list of waiting readers takes no more");
        _waiters.Add(new Waiter(ticket, target, deadline));
        OnOwn(own);
    }

    /// <summary>This replica now holds <paramref name="own"/>.</summary>
    public void OnOwn(VersionVector own)
    {
        foreach (var done in _waiters.Where(waiter => own.Covers(waiter.Target)).ToList())
        {
            _waiters.Remove(done);
            _outcomes.Enqueue(new CatchUpOutcome(done.Ticket, true));
        }
    }

    /// <summary>Opens a transfer from this peer other than a pull, unless one is open or the peer failed lately.
    /// </summary>
    internal bool TryOpen(Bytes32 peer, Instant now)
        => !IsOpen && (IsOpen = _sources.GetValueOrDefault(peer)?.NotBefore <= now);

    public void OnPulled() => IsOpen = false;

    /// <summary>The pull failed: the peer is unreachable, has less than it reported, or sent invalid data.</summary>
    public void OnPullFailed(Bytes32 peer, Instant now)
    {
        IsOpen = false;
        if (_sources.TryGetValue(peer, out var source))
            source.NotBefore = now + RetryAfter;
    }

    public void OnConnected(Bytes32 peer)
    {
        if (_sources.TryGetValue(peer, out var source))
            source.NotBefore = default;
    }

    public void OnDeadline(Instant now)
    {
        foreach (var late in _waiters.Where(waiter => waiter.Deadline <= now).ToList())
        {
            _waiters.Remove(late);
            _outcomes.Enqueue(new CatchUpOutcome(late.Ticket, false));
        }
    }

    /// <summary>The next pull, if some peer holds more than <paramref name="own"/>; it is open until answered.
    /// </summary>
    public bool TryTakePull(Instant now, VersionVector own, out Pull pull)
    {
        pull = default;
        if (IsOpen)
            return false;
        foreach (var (peer, source) in _sources)
        {
            if (source.NotBefore > now)
                continue;
            foreach (var (author, sequence) in source.Versions.Entries)
            {
                if (own[author] >= sequence)
                    continue;
                pull = new Pull(peer, author, own[author] + 1);
                IsOpen = true;
                return true;
            }
        }
        return false;
    }

    public bool TryTakeOutcome(out CatchUpOutcome outcome) => _outcomes.TryDequeue(out outcome);

    /// <summary>The earliest reader deadline or retry time.</summary>
    public Instant? DeadlineAfter(Instant now)
    {
        Instant? earliest = null;
        foreach (var waiter in _waiters)
            earliest = earliest is { } known && known < waiter.Deadline ? known : waiter.Deadline;
        foreach (var source in _sources.Values.Where(source => source.NotBefore > now))
            earliest = earliest is { } known && known < source.NotBefore ? known : source.NotBefore;
        return earliest;
    }

    sealed class Source
    {
        public VersionVector Versions { get; set; } = VersionVector.Empty;

        public Instant NotBefore { get; set; }
    }

    sealed record Waiter(long Ticket, VersionVector Target, Instant Deadline);
}
