using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>The Raft leader for one term: log replication, commitment and membership changes. Calls change
/// <see cref="Rows"/> immediately; those that arrive while a group is being replicated form the next group (group
/// commit). A group is committed when a majority of the voters has its position on disk and has answered a message sent
/// after it. As with ReadIndex, the second condition keeps a deposed leader from serving reads.</summary>
sealed class RaftLeader
{
    readonly RaftReplica _replica;
    readonly TableLog _log;
    readonly SortedDictionary<Bytes32, FollowerProgress> _followers = [];
    readonly Dictionary<string, Row> _changes = new(StringComparer.Ordinal);
    readonly Queue<CommitGroup> _groups = [];
    List<Action<bool>> _waiting = [];
    IReadOnlyList<Bytes32> _voters = [];
    Position _stored;
    long _timestamp, _newestGroup;
    int _changedBytes;
    bool _areVotersCommitted;

    public RaftLeader(RaftReplica replica, TableLog log)
    {
        (_replica, _log, Term, Rows, ElectedAt) = (replica, log, log.Term, log.Rows, replica.Now);
        // A new leader must commit an entry of its own term before earlier entries count as committed. The voter set
        // takes the place of Raft's no-op entry.
        SetVoters(replica.Voters);
    }

    public long Term { get; }

    public Bytes32 Self => _replica.Self;

    public TimeSpan ElectedAt { get; }

    /// <summary>The rows with all proposed changes applied, committed or not.</summary>
    public Rows Rows { get; private set; }

    /// <summary>The last log position. Every committed entry is at or before it.</summary>
    public Position Position => _log.Position;

    /// <summary>Backpressure: uncommitted entries fill over a quarter of the log tail kept for followers.</summary>
    public bool IsBacklogged => _groups.Sum(group => group.Bytes) > TableLimits.TailBytesMax / 4;

    /// <summary>The active members, whether or not they vote yet.</summary>
    public IReadOnlyList<Bytes32> Members => _replica.Members.Active is { Count: > 0 } active ? [.. active] : _voters;

    TimeSpan Now => _replica.Now;

    /// <summary>Whether a member has answered this leader within the election timeout.</summary>
    public bool IsReachable(Bytes32 member) => member == _replica.Self
        || (_followers.GetValueOrDefault(member) is { Match: not null } follower
            && Now - follower.LastContact < TableLimits.Election);

    /// <summary>Whether everything that was proposed is committed.</summary>
    public bool IsIdle => _groups.Count == 0 && _waiting.Count == 0;

    public bool HasWholeLog(Bytes32 follower) => _followers.GetValueOrDefault(follower)?.Match == _log.Position;

    /// <param name="result">The rows with these changes applied.</param>
    /// <param name="done">Gets true once committed, or false if leadership ended and the outcome is unknown.</param>
    public void Propose(IReadOnlyList<Row> changes, Rows result, Action<bool> done)
    {
        var bytes = changes.Sum(change => change.Bytes);
        if (_changedBytes > 0 && _changedBytes + bytes > TableLimits.PartBytes)
            AppendPending();
        foreach (var change in changes)
            _changes[change.Key] = change;
        (Rows, _changedBytes) = (result, _changedBytes + bytes);
        _waiting.Add(done);
    }

    /// <summary>Call after inputs: commits what has a quorum, starts the next group and sends followers what they
    /// lack.</summary>
    public void Flush()
    {
        AdvanceCommit();
        if (_groups.Count == 0 && _waiting.Count > 0)
        {
            AppendPending();
            AdvanceCommit();
        }
        foreach (var (key, follower) in _followers)
        {
            if (NextMessage(follower) is not { } message)
                continue;
            follower.LastSent = Now;
            _replica.Send(key, message);
        }
    }

    public void OnAppendResponse(Bytes32 from, TableMessage.AppendResponse response)
    {
        if (!_followers.TryGetValue(from, out var follower) || response.Timestamp <= follower.AckedTimestamp)
            return;
        (follower.AckedTimestamp, follower.Match) = (response.Timestamp, response.Position);
        ExtendDeadline(from, 0);
        if (response.Timestamp >= follower.InFlightTimestamp && follower.Snapshot?.Place != response.SnapshotOffset)
            follower.ResumeSnapshot(response.SnapshotOffset);
    }

    /// <summary>Counts a follower as active for as long as a transfer of this size to or from it may take.</summary>
    public void ExtendDeadline(Bytes32 key, int bytes)
    {
        var until = Now + TableLimits.TimeFor(bytes);
        if (_followers.TryGetValue(key, out var follower) && follower.LastContact < until)
            follower.LastContact = until;
    }

    /// <summary>Warns followers before a large call runs, since no heartbeat is sent until it is done.</summary>
    public void AnnounceBusy(int bytes)
    {
        foreach (var key in _followers.Keys.Where(_ => bytes >= TableLimits.LargeBytes))
            _replica.Send(key, new TableMessage.ExtendTimeout(Term, bytes, IsForNextMessage: false));
    }

    /// <summary>Checks that a majority is still active (CheckQuorum) and moves the voter set one step towards the
    /// members. Returns false if this leader should step down.</summary>
    /// <param name="stall">If positive, how long this node itself was paused.</param>
    public bool CheckQuorumAndReconfigure(TimeSpan stall)
    {
        foreach (var follower in _followers.Values.Where(one => stall > TimeSpan.Zero && one.LastContact < Now))
            follower.LastContact = follower.LastContact + stall < Now ? follower.LastContact + stall : Now;
        UpdateFollowers();
        if (!IsMajority(_voters, true, IsActive))
            return false;
        var wanted = _replica.Members.Active;
        if (!_areVotersCommitted || wanted.Count == 0)
            return true;
        // Single-server membership change: any two majorities of consecutive voter sets overlap.
        var steps = wanted.Except(_voters).Where(key => IsCaughtUp(_followers[key])).Select(key => _voters.Append(key))
            .Concat(_voters.Except([.. wanted, _replica.Self]).Select(key => _voters.Except([key])));
        if (steps.Select(step => step.ToList()).FirstOrDefault(step => IsMajority(step, true, IsCaughtUp)) is { } next)
        {
            SetVoters(next);
            return true;
        }
        return wanted.Contains(_replica.Self) || !IsMajority([.. _voters.Except([_replica.Self])], false, IsCaughtUp);
    }

    public void FailPending()
    {
        foreach (var done in _groups.SelectMany(group => group.Waiting).Concat(_waiting))
            done(false);
    }

    bool IsActive(FollowerProgress follower) => Now - follower.LastContact < TableLimits.Silence;

    bool IsCaughtUp(FollowerProgress follower)
        => IsActive(follower) && follower.Match?.Term == Term && !follower.IsCatchingUp;

    bool IsMajority(IReadOnlyList<Bytes32> voters, bool own, Func<FollowerProgress, bool> other)
        => voters.Count(key => key == _replica.Self ? own : other(_followers[key])) > voters.Count / 2;

    void SetVoters(IReadOnlyList<Bytes32> voters)
    {
        var row = new Row(RaftReplica.VotersKey, [.. voters.Order().SelectMany(key => key.ToArray())]);
        (_voters, _areVotersCommitted) = (voters, false);
        UpdateFollowers();
        Propose([row], Rows.With(row), isConfirmed => _areVotersCommitted = isConfirmed);
        AppendPending();
    }

    void UpdateFollowers()
    {
        var all = _voters.Concat(_replica.Members.Active).Concat(_replica.Members.Guests).Except([_replica.Self])
            .ToList();
        foreach (var key in _followers.Keys.Except(all).ToList())
            _followers.Remove(key);
        foreach (var key in all.Where(key => !_followers.ContainsKey(key)))
            _followers[key] = new FollowerProgress { LastContact = Now };
        foreach (var silent in _followers.Values.Where(one => Now - one.LastContact > 12 * TableLimits.Silence))
            (silent.Snapshot, silent.IsCatchingUp) = (null, false);
    }

    /// <summary>Appends the pending changes to the log as one entry. A group of reads needs no entry.</summary>
    void AppendPending()
    {
        if (_changes.Count > 0)
        {
            Row[] changes = [.. _changes.Values];
            Array.Sort(changes, static (one, other) => string.CompareOrdinal(one.Key, other.Key));
            var entry = new RaftEntry(_log.Position, Term, changes);
            _log.Append(entry, Rows, TailToKeep());
            _log.WhenStored(() => _stored = entry.Position);
        }
        _groups.Enqueue(new CommitGroup(_log.Position, _newestGroup = NextTimestamp(), _changedBytes, _waiting));
        (_waiting, _changedBytes) = ([], 0);
        _changes.Clear();
    }

    /// <summary>Entries are kept for a lagging follower until a snapshot of the paged rows would be smaller.</summary>
    (long From, long BytesMax) TailToKeep()
    {
        var (from, least) = (long.MaxValue, 0L);
        foreach (var follower in _followers.Values)
        {
            if (follower.NeededFrom is var needed && needed < _log.Tail.Start)
                continue;
            from = Math.Min(from, needed ?? _log.Tail.Start);
            least = follower.IsCatchingUp ? TableLimits.LongTailBytesMax : least;
        }
        return from == long.MaxValue ? default : (from, Math.Max(least, Rows.PagedBytes));
    }

    void AdvanceCommit()
    {
        while (_groups.TryPeek(out var group) && IsMajority(_voters, !_stored.IsBehind(group.Position),
            follower => follower.AckedTimestamp > group.Timestamp && follower.Match?.IsBehind(group.Position) == false))
            _groups.Dequeue().Waiting.ForEach(static done => done(true));
    }

    /// <summary>The next message for a follower: entries, a snapshot chunk or a heartbeat. One payload is in flight at
    /// a time; the response to a later heartbeat shows whether it arrived.</summary>
    TableMessage? NextMessage(FollowerProgress follower)
    {
        if (follower.AckedTimestamp < follower.InFlightTimestamp
            || (follower.Match == _log.Position && follower.AckedTimestamp > _newestGroup))
        {
            follower.IsCatchingUp &= follower.Match != _log.Position;
            return Now - follower.LastSent < TableLimits.Heartbeat
                ? null : new TableMessage.AppendEntries(Term, NextTimestamp(), []);
        }
        follower.InFlightTimestamp = NextTimestamp();
        if (_log.EntriesAfter(follower.Match ?? _log.Position) is { } entries)
        {
            follower.NeededFrom = follower.Match?.Index;
            follower.IsCatchingUp |= follower.NeededFrom < _log.Tail.RecentStart;
            follower.IsCatchingUp &= entries.Count > 0 && entries[^1].Position != _log.Position;
            return new TableMessage.AppendEntries(Term, follower.InFlightTimestamp, entries);
        }
        var (of, rows, place) = follower.Snapshot ?? (_log.Position, _log.Rows, 0);
        follower.NeededFrom = of.Index;
        var part = rows.PartAt(place);
        var isLast = place + part.Count == rows.Count;
        (follower.Snapshot, follower.IsCatchingUp) = (isLast ? null : (of, rows, place + part.Count), true);
        return new TableMessage.InstallSnapshot(Term, follower.InFlightTimestamp, of, place, isLast, part);
    }

    long NextTimestamp() => _timestamp = Math.Max(_timestamp + 1, Now.Ticks);

    sealed record CommitGroup(Position Position, long Timestamp, int Bytes, List<Action<bool>> Waiting);

    /// <summary>The leader's view of one follower's replication progress.</summary>
    sealed class FollowerProgress
    {
        int _resumedAt;

        /// <summary>Raft's matchIndex, with its term: the last position that the follower reported.</summary>
        public Position? Match { get; set; }

        /// <summary>The timestamp of the newest message that the follower acknowledged.</summary>
        public long AckedTimestamp { get; set; }

        /// <summary>The timestamp of the newest payload sent to the follower.</summary>
        public long InFlightTimestamp { get; set; }

        /// <summary>The index after which the follower needs the entries; null until it has answered.</summary>
        public long? NeededFrom { get; set; }

        public TimeSpan LastContact { get; set; }

        public TimeSpan LastSent { get; set; }

        public (Position Of, Rows Rows, int Place)? Snapshot { get; set; }

        /// <summary>The follower is receiving a snapshot, or a long run of entries.</summary>
        public bool IsCatchingUp { get; set; }

        /// <summary>Continues a snapshot after a lost chunk. If the same offset comes again, it may belong to another
        /// snapshot, so a new one begins.</summary>
        public void ResumeSnapshot(int offset)
        {
            Snapshot = Snapshot is var (of, rows, place) && offset > _resumedAt && offset < place
                ? (of, rows, offset) : null;
            _resumedAt = Snapshot?.Place ?? 0;
        }
    }
}
