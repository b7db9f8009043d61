using QuilActors.Protocols.Os.Table;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>The Raft leader for one term: log replication, commitment and membership changes. Calls change
/// <see cref="Rows"/> immediately; those that arrive while a group is being replicated form the next group (group
/// commit). A group is committed when a majority of the voters has its position on disk and has answered a message sent
/// after it. As with ReadIndex, the second condition keeps a deposed leader from serving reads.</summary>
sealed class Lead
{
    readonly Replica _replica;
    readonly TableLog _log;
    readonly SortedDictionary<Bytes32, Follower> _followers = [];
    readonly SortedDictionary<string, Row> _changes = new(StringComparer.Ordinal);
    readonly Queue<Group> _groups = [];
    List<Action<bool>> _waiting = [];
    IReadOnlyList<Bytes32> _voters = [];
    Position _stored;
    long _stamp, _newestGroup;
    int _changedBytes;
    bool _areVotersConfirmed;

    public Lead(Replica replica, TableLog log)
    {
        (_replica, _log, Term, Rows, Since) = (replica, log, log.Term, log.Rows, replica.Now);
        // A new leader must commit an entry of its own term before earlier entries count as committed. The voter set
        // takes the place of Raft's no-op entry.
        SetVoters(replica.Voters);
    }

    public long Term { get; }

    public TimeSpan Since { get; }

    /// <summary>The rows with all proposed changes applied, committed or not.</summary>
    public Rows Rows { get; private set; }

    /// <summary>The last log position. Every committed entry is at or before it.</summary>
    public Position Position => _log.Position;

    /// <summary>Backpressure: uncommitted entries fill over a quarter of the log tail kept for followers.</summary>
    public bool IsCrowded => _groups.Sum(group => group.Bytes) > TableLimits.TailBytesMax / 4;

    TimeSpan Now => _replica.Now;

    /// <param name="result">The rows with these changes applied.</param>
    /// <param name="done">Gets true once committed, or false if leadership ended and the outcome is unknown.</param>
    public void Commit(IReadOnlyList<Row> changes, Rows result, Action<bool> done)
    {
        var bytes = changes.Sum(change => change.Bytes);
        if (_changedBytes > 0 && _changedBytes + bytes > TableLimits.PartBytes)
            Close();
        foreach (var change in changes)
            _changes[change.Key] = change;
        (Rows, _changedBytes) = (result, _changedBytes + bytes);
        _waiting.Add(done);
    }

    /// <summary>Call after inputs: commits what has a quorum, starts the next group and sends followers what they
    /// lack.</summary>
    public void Flush()
    {
        Confirm();
        if (_groups.Count == 0 && _waiting.Count > 0)
        {
            Close();
            Confirm();
        }
        foreach (var (key, follower) in _followers)
        {
            if (Next(follower) is not { } message)
                continue;
            follower.Told = Now;
            _replica.Send(key, message);
        }
    }

    public void On(Bytes32 from, TableMessage.Holds holds)
    {
        if (!_followers.TryGetValue(from, out var follower) || holds.Stamp <= follower.Answered)
            return;
        (follower.Answered, follower.Holds) = (holds.Stamp, holds.Position);
        Excuse(from, 0);
        if (holds.Stamp >= follower.Awaited && follower.Copy?.Place != holds.CopiedRows)
            follower.Copy = null;
    }

    /// <summary>Counts a follower as active for as long as a transfer of this size to or from it may take.</summary>
    public void Excuse(Bytes32 key, int bytes)
    {
        var until = Now + TableLimits.TimeFor(bytes);
        if (_followers.TryGetValue(key, out var follower) && follower.Heard < until)
            follower.Heard = until;
    }

    /// <summary>Warns followers before a large call runs, since no heartbeat is sent until it is done.</summary>
    public void Announce(int bytes)
    {
        foreach (var key in _followers.Keys.Where(_ => bytes >= TableLimits.LargeBytes))
            _replica.Send(key, new TableMessage.Busy(Term, bytes, IsOfNext: false));
    }

    /// <summary>Checks that a majority is still active (CheckQuorum) and moves the voter set one step towards the
    /// members. Returns false if this leader should step down.</summary>
    /// <param name="stall">If positive, how long this node itself was paused.</param>
    public bool GoesOn(TimeSpan stall)
    {
        foreach (var follower in _followers.Values.Where(one => stall > TimeSpan.Zero && one.Heard < Now))
            follower.Heard = follower.Heard + stall < Now ? follower.Heard + stall : Now;
        Meet();
        if (!IsMajority(_voters, true, IsHeard))
            return false;
        var wanted = _replica.Members.Active;
        if (!_areVotersConfirmed || wanted.Count == 0)
            return true;
        // Single-server membership change: any two majorities of consecutive voter sets overlap.
        var steps = wanted.Except(_voters).Where(key => IsFit(_followers[key])).Select(key => _voters.Append(key))
            .Concat(_voters.Except([.. wanted, _replica.Self]).Select(key => _voters.Except([key])));
        if (steps.Select(step => step.ToList()).FirstOrDefault(step => IsMajority(step, true, IsFit)) is { } next)
        {
            SetVoters(next);
            return true;
        }
        return wanted.Contains(_replica.Self) || !IsMajority([.. _voters.Except([_replica.Self])], false, IsFit);
    }

    public void End()
    {
        foreach (var done in _groups.SelectMany(group => group.Waiting).Concat(_waiting))
            done(false);
    }

    bool IsHeard(Follower follower) => Now - follower.Heard < TableLimits.Silence;

    bool IsFit(Follower follower) => IsHeard(follower) && follower.Holds?.Term == Term && !follower.CatchesUp;

    bool IsMajority(IReadOnlyList<Bytes32> voters, bool own, Func<Follower, bool> other)
        => voters.Count(key => key == _replica.Self ? own : other(_followers[key])) > voters.Count / 2;

    void SetVoters(IReadOnlyList<Bytes32> voters)
    {
        var row = new Row(Replica.VotersKey, [.. voters.Order().SelectMany(key => key.ToArray())]);
        (_voters, _areVotersConfirmed) = (voters, false);
        Meet();
        Commit([row], Rows.With(row), isConfirmed => _areVotersConfirmed = isConfirmed);
        Close();
    }

    void Meet()
    {
        var all = _voters.Concat(_replica.Members.Active).Concat(_replica.Members.Guests).Except([_replica.Self])
            .ToList();
        foreach (var key in _followers.Keys.Except(all).ToList())
            _followers.Remove(key);
        foreach (var key in all.Where(key => !_followers.ContainsKey(key)))
            _followers[key] = new Follower { Heard = Now };
        foreach (var silent in _followers.Values.Where(one => Now - one.Heard > 12 * TableLimits.Silence))
            (silent.Copy, silent.CatchesUp) = (null, false);
    }

    /// <summary>Appends the pending changes to the log as one entry. A group of reads needs no entry.</summary>
    void Close()
    {
        if (_changes.Count > 0)
        {
            var entry = new Entry(_log.Position, Term, [.. _changes.Values]);
            _log.Append(entry, Rows, _followers.Values.Any(follower => follower.CatchesUp)
                ? TableLimits.LongTailBytesMax : TableLimits.TailBytesMax);
            _log.WhenStored(() => _stored = entry.Position);
        }
        _groups.Enqueue(new Group(_log.Position, _newestGroup = Stamp(), _changedBytes, _waiting));
        (_waiting, _changedBytes) = ([], 0);
        _changes.Clear();
    }

    void Confirm()
    {
        while (_groups.TryPeek(out var group) && IsMajority(_voters, !_stored.IsBehind(group.Position),
            follower => follower.Answered > group.Stamp && follower.Holds?.IsBehind(group.Position) == false))
            _groups.Dequeue().Waiting.ForEach(static done => done(true));
    }

    /// <summary>The next message for a follower: entries, a snapshot chunk or a heartbeat. One payload is in flight at
    /// a time; the response to a later heartbeat shows whether it arrived.</summary>
    TableMessage? Next(Follower follower)
    {
        if (follower.Answered < follower.Awaited
            || (follower.Holds == _log.Position && follower.Answered > _newestGroup))
        {
            follower.CatchesUp &= follower.Holds != _log.Position;
            return Now - follower.Told < TableLimits.Heartbeat ? null : new TableMessage.Append(Term, Stamp(), []);
        }
        follower.Awaited = Stamp();
        if (_log.After(follower.Holds ?? _log.Position) is { } entries)
        {
            follower.CatchesUp &= entries.Count > 0 && entries[^1].Position != _log.Position;
            return new TableMessage.Append(Term, follower.Awaited, entries);
        }
        var (of, rows, place) = follower.Copy ?? (_log.Position, _log.Rows, 0);
        var part = rows.PartAt(place);
        var isLast = place + part.Count == rows.Count;
        (follower.Copy, follower.CatchesUp) = (isLast ? null : (of, rows, place + part.Count), true);
        return new TableMessage.Copy(Term, follower.Awaited, of, place, isLast, part);
    }

    long Stamp() => _stamp = Math.Max(_stamp + 1, Now.Ticks);

    sealed record Group(Position Position, long Stamp, int Bytes, List<Action<bool>> Waiting);

    /// <summary>The leader's view of one follower's replication progress.</summary>
    sealed class Follower
    {
        /// <summary>Raft's matchIndex, with its term: the last position that the follower reported.</summary>
        public Position? Holds { get; set; }

        /// <summary>The timestamp of the newest message that the follower acknowledged.</summary>
        public long Answered { get; set; }

        /// <summary>The timestamp of the newest payload sent to the follower.</summary>
        public long Awaited { get; set; }

        public TimeSpan Heard { get; set; }

        public TimeSpan Told { get; set; }

        public (Position Of, Rows Rows, int Place)? Copy { get; set; }

        /// <summary>The follower is receiving a snapshot, or the entries written since the snapshot.</summary>
        public bool CatchesUp { get; set; }
    }
}
