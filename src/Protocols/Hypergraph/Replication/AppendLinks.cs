using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>Batches <see cref="From"/> to <see cref="To"/> of the own log are to be sent to a peer.</summary>
readonly record struct SendAppend(Bytes32 Peer, ulong From, ulong To);

/// <summary>The result of a quorum write: a majority was reached, or it timed out.</summary>
readonly record struct MajorityOutcome(long Ticket, bool Reached);

/// <summary>Log replication progress: pushes this node's log of one shard to the other replicas and reports when a
/// majority has journalled a write. Each peer has at most one Append in flight, with any number of batches. A failed
/// peer is retried with backoff, or when it reconnects, from its last known position.</summary>
sealed class AppendLinks
{
    public static readonly TimeSpan RetryMin = TimeSpan.FromMilliseconds(200);

    static readonly ExponentialBackoff Pauses = new(RetryMin, TimeSpan.FromSeconds(5));

    /// <summary>Writes that wait at once; more are refused.</summary>
    public const int WaitersMax = 1024;

    readonly SortedDictionary<Bytes32, Link> _links = [];
    readonly List<Waiter> _waiters = [];
    readonly Queue<MajorityOutcome> _outcomes = new();

    /// <summary>Newest own batch that the journal here holds.</summary>
    public ulong Journalled { get; private set; }

    public bool IsFull => _waiters.Count >= WaitersMax;

    /// <summary>Replicas that count, this node included if it is a member.</summary>
    public int ReplicaCount => _links.Count + (IsMember ? 1 : 0);

    /// <summary>False for a node that is joining, leaving or paused: it may write, but its own copy does not count.
    /// </summary>
    internal bool IsMember { get; set; } = true;

    public int MajorityCount => ReplicaCount / 2 + 1;

    /// <summary>The other replicas. What is known of those that stay is kept.</summary>
    public void SetPeers(IEnumerable<Bytes32> peers)
    {
        var wanted = new SortedSet<Bytes32>(peers);
        foreach (var gone in _links.Keys.Where(peer => !wanted.Contains(peer)).ToList())
            _links.Remove(gone);
        foreach (var peer in wanted)
            _links.TryAdd(peer, new Link());
        Settle();
    }

    public void OnJournalled(ulong sequence)
    {
        Journalled = Math.Max(Journalled, sequence);
        Settle();
    }

    /// <summary>Resets the end of this node's log, possibly backwards. Pending writes after it fail.</summary>
    public void OnBegunAnew(ulong sequence)
    {
        foreach (var lost in _waiters.Where(waiter => waiter.Sequence > sequence).ToList())
        {
            _waiters.Remove(lost);
            _outcomes.Enqueue(new MajorityOutcome(lost.Ticket, false));
        }
        foreach (var link in _links.Values)
            link.Held = Math.Min(link.Held, sequence);
        Journalled = sequence;
        Settle();
    }

    /// <summary>A write waits until a majority holds <paramref name="sequence"/>.</summary>
    public void Wait(long ticket, ulong sequence, Instant deadline)
    {
        Invariant.Require(!IsFull, "a full list of waiting writes takes no more");
        _waiters.Add(new Waiter(ticket, sequence, deadline));
        Settle();
    }

    /// <summary>The peer holds our log up to here (also learned from its version vector).</summary>
    public void OnHolds(Bytes32 peer, ulong sequence)
    {
        if (!_links.TryGetValue(peer, out var link) || sequence > Journalled)
            return;
        link.Held = Math.Max(link.Held, sequence);
        Settle();
    }

    /// <summary>The Append was acknowledged: the peer holds the log up to <paramref name="sequence"/>.</summary>
    public void OnAppended(Bytes32 peer, ulong sequence, Instant now)
    {
        if (!_links.TryGetValue(peer, out var link))
            return;
        if (sequence < link.From)
        {
            // The peer accepted nothing: it lost its disk or is stuck. Resend from its position, with backoff.
            OnFailed(peer, now);
            link.Held = Math.Min(sequence, Journalled);
        }
        else
        {
            link.Open = false;
            link.Retry = RetryMin;
            // A version vector received meanwhile may have reported more.
            link.Held = Math.Max(link.Held, Math.Min(sequence, Journalled));
        }
        Settle();
    }

    /// <summary>The peer now has the blobs that it lacked, so the Append can be resent immediately.</summary>
    public void OnReady(Bytes32 peer)
    {
        if (_links.TryGetValue(peer, out var link))
            link.Open = false;
    }

    /// <summary>The open Append failed or was refused.</summary>
    public void OnFailed(Bytes32 peer, Instant now)
    {
        if (!_links.TryGetValue(peer, out var link))
            return;
        link.Open = false;
        link.NotBefore = now + link.Retry;
        link.Retry = Pauses.After(link.Retry);
    }

    public void OnConnected(Bytes32 peer)
    {
        if (!_links.TryGetValue(peer, out var link))
            return;
        link.NotBefore = default;
        link.Retry = RetryMin;
    }

    public void OnDeadline(Instant now)
    {
        foreach (var late in _waiters.Where(waiter => waiter.Deadline <= now).ToList())
        {
            _waiters.Remove(late);
            _outcomes.Enqueue(new MajorityOutcome(late.Ticket, false));
        }
    }

    /// <summary>The next Append to send; it counts as open until answered.</summary>
    public bool TryTakeSend(Instant now, out SendAppend send)
    {
        foreach (var (peer, link) in _links)
        {
            if (link.Open || link.Held >= Journalled || link.NotBefore > now)
                continue;
            link.Open = true;
            link.From = link.Held + 1;
            send = new SendAppend(peer, link.Held + 1, Journalled);
            return true;
        }
        send = default;
        return false;
    }

    public bool TryTakeOutcome(out MajorityOutcome outcome) => _outcomes.TryDequeue(out outcome);

    /// <summary>The earliest of all retries and write deadlines.</summary>
    public Instant? Deadline
    {
        get
        {
            Instant? earliest = null;
            foreach (var waiter in _waiters)
                earliest = Earlier(earliest, waiter.Deadline);
            foreach (var link in _links.Values)
            {
                if (!link.Open && link.Held < Journalled)
                    earliest = Earlier(earliest, link.NotBefore);
            }
            return earliest;
        }
    }

    /// <summary>The first batch after what the peer holds for which a write waits; the maximum if none does.</summary>
    internal ulong FirstAwaited(SendAppend send) => _waiters.Select(static waiter => waiter.Sequence)
        .Where(sequence => sequence >= send.From).DefaultIfEmpty(ulong.MaxValue).Min();

    /// <summary>What the peer is known to hold of our log.</summary>
    public ulong HeldBy(Bytes32 peer) => _links.TryGetValue(peer, out var link) ? link.Held : 0;

    void Settle()
    {
        if (_waiters.Count == 0)
            return;
        ulong[] held = [.. _links.Values.Select(link => link.Held).Append(IsMember ? Journalled : 0).OrderDescending()];
        var reached = held[MajorityCount - 1];
        foreach (var done in _waiters.Where(waiter => waiter.Sequence <= reached).ToList())
        {
            _waiters.Remove(done);
            _outcomes.Enqueue(new MajorityOutcome(done.Ticket, true));
        }
    }

    static Instant Earlier(Instant? left, Instant right) => left is { } known && known < right ? known : right;

    sealed class Link
    {
        public ulong Held { get; set; }

        public bool Open { get; set; }

        /// <summary>First batch of the newest Append.</summary>
        public ulong From { get; set; }

        public Instant NotBefore { get; set; }

        public TimeSpan Retry { get; set; } = RetryMin;
    }

    sealed record Waiter(long Ticket, ulong Sequence, Instant Deadline);
}
