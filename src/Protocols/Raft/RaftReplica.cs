using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>The desired Raft membership of the service table, as decided by the chain.</summary>
/// <param name="Active">The members that should become voters.</param>
/// <param name="Guests">Non-voting members (joining, leaving or away). They receive the log and may make calls.</param>
/// <param name="AreFounders">The active members are still those of the genesis.</param>
sealed record TableMembers(IReadOnlyList<Bytes32> Active, IReadOnlyList<Bytes32> Guests, bool AreFounders)
{
    /// <summary>Evicted or kicked: nobody waits for them.</summary>
    internal IReadOnlyList<Bytes32> Expelled { get; init; } = [];
}

/// <summary>The Raft replica of the service table: leader election with pre-vote, and the follower and candidate roles.
/// <see cref="LeaderState"/> has the leader role. Unlike in the Raft paper, entries hold changed rows instead of
/// commands, so only the leader runs services and needs a clock and randomness. Followers apply entries before they are
/// committed, since no read is served without the leader's confirmation; a follower whose log diverged gets a snapshot.
/// Times come from a monotonic clock and affect only liveness.</summary>
sealed class RaftReplica(Bytes32 self, TableLog log, Random random, Action<Bytes32, TableMessage> send)
{
    public const string VotersKey = "voters";

    /// <summary>A forced election skips this many terms, so that the log of an expelled voter that returns is older.
    /// </summary>
    const long ForcedTerms = 1L << 32;

    (long Term, bool IsPreVote, HashSet<Bytes32> Votes)? _election;
    TimeSpan _lastLeaderContact, _electionDeadline, _ticked;
    TimeSpan? _suspectedSince;
    long _newestTimestamp;
    StateVerdict _verdict = StateVerdict.Intact;
    RaftRecovery? _recovery;

    public Bytes32 Self => self;

    public TimeSpan Now { get; set; }

    public TableMembers Members { get; set; } = new([], [], false);

    /// <summary>The leader state; null unless this replica is the leader.</summary>
    public RaftLeader? LeaderState { get; private set; }

    /// <summary>The leader, if it is another replica, and the timestamp of its newest message. Any delay that it
    /// announced is added to the timestamp, since no newer message can arrive meanwhile.</summary>
    public (Bytes32 Key, long Timestamp)? Leader { get; private set; }

    /// <summary>The election timeout has passed and a pre-vote is asking whether others still hear the
    /// <see cref="Leader"/>. Calls already forwarded to it may still be answered.</summary>
    public bool SuspectsLeader => Leader is not null && _suspectedSince is not null;

    /// <summary>The Raft configuration. It is stored as a row and takes effect as soon as a replica has that row,
    /// committed or not.</summary>
    public IReadOnlyList<Bytes32> Voters
        => VotersOf(log.Rows) is { } stored && !HasLostQuorum ? stored : Members.Active;

    /// <summary>The episode of the newest loss of state from which this replica has recovered.</summary>
    public ulong? Recovered { get; private set; }

    /// <summary>It neither votes nor acknowledges entries, since it may have forgotten a promise.</summary>
    public bool Abstains => _verdict.Check != StateCheck.Confirmed || _recovery is { Floor: null };

    /// <summary>The operators have given up half of the voters or more. The remaining members then elect a leader
    /// unanimously, so that the newest surviving log wins.</summary>
    bool HasLostQuorum => Members.Expelled.Count > 0 && VotersOf(log.Rows) is { } stored
        && stored.Except(Members.Expelled).Count() <= stored.Count / 2;

    bool MayCampaign => Voters.Contains(self) && !IsBelowFloor(log.Position);

    /// <summary>Null before the first election.</summary>
    public static IReadOnlyList<Bytes32>? VotersOf(Rows rows)
        => rows[VotersKey] is { } keys ? [.. keys.Chunk(Bytes32.Length).Select(key => new Bytes32(key))] : null;

    public void OnVerdict(StateVerdict verdict)
    {
        (var before, _verdict) = (_verdict, verdict);
        if (!verdict.IsLearner(StateParts.Table))
            _recovery = null;
        else if (_recovery is null || verdict.Episode != before.Episode)
        {
            _recovery = new RaftRecovery(random.NextInt64(), Now);
            StepDown();
        }
    }

    public bool Knows(Bytes32 peer)
        => Members.Active.Contains(peer) || Members.Guests.Contains(peer) || Voters.Contains(peer);

    /// <summary>Sends a message. A large one is announced first, since it delays heartbeats on its
    /// connection.</summary>
    public void Send(Bytes32 to, TableMessage message)
    {
        if (message.PayloadBytes is >= TableLimits.LargeBytes and var bytes)
        {
            LeaderState?.ExtendDeadline(to, bytes);
            send(to, new TableMessage.ExtendTimeout(log.Term, bytes, IsForNextMessage: true));
        }
        send(to, message);
    }

    public void On(Bytes32 from, TableMessage message)
    {
        if (message is TableMessage.RecoveryRequest request)
        {
            var state = StateFor(request.Nonce);
            log.WhenStored(() => send(from, state));
        }
        else if (message is TableMessage.RecoveryReply reply)
            OnRecoveryReply(from, reply);
        else if (!Abstains)
            OnRaft(from, message);
    }

    void OnRaft(Bytes32 from, TableMessage message)
    {
        if (message.Term < log.Term)
        {
            if (message is not (TableMessage.AppendResponse or TableMessage.VoteGranted))
                SendAppendResponse(from, 0);
            return;
        }
        if (message.Term > log.Term
            && message
                is not (TableMessage.RequestVote { IsPreVote: true } or TableMessage.VoteGranted { IsPreVote: true }))
        {
            StepDown();
            log.SaveTermAndVote(message.Term, Bytes32.Zero);
        }
        switch (message)
        {
            case TableMessage.RequestVote request:
                OnRequestVote(from, request);
                break;
            case TableMessage.VoteGranted vote:
                OnVoteGranted(from, vote);
                break;
            case TableMessage.AppendEntries append:
                foreach (var entry in append.Entries.Where(entry => entry.Previous == log.Position))
                    log.Append(entry);
                BecomeFollower(from, append.Timestamp);
                break;
            case TableMessage.InstallSnapshot copy:
                log.InstallSnapshotChunk(copy);
                BecomeFollower(from, copy.Timestamp);
                break;
            case TableMessage.AppendResponse response:
                LeaderState?.OnAppendResponse(from, response);
                break;
            case TableMessage.ExtendTimeout busy when Leader is var (leader, timestamp) && leader == from:
                Leader = (leader, Math.Max(timestamp, _newestTimestamp + TableLimits.TimeFor(busy.Bytes).Ticks));
                RecordLeaderContact(TableLimits.TimeFor(busy.Bytes));
                break;
            case TableMessage.ExtendTimeout busy:
                LeaderState?.ExtendDeadline(from, busy.Bytes);
                break;
            case TableMessage.LeaderSteppedDown:
                OnDisconnected(from);
                break;
            case TableMessage.TimeoutNow:
                if (Leader?.Key == from && MayCampaign)
                    StartElection(isPreVote: false);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    public void OnTick()
    {
        if (_recovery is { } recovery && _verdict.Check == StateCheck.Confirmed)
            Recover(recovery);
        if (Abstains)
            return;
        // Time in which this node was paused, as on a busy machine, does not count as silence of the others.
        (var stall, _ticked) = (Now - _ticked - (2 * TableLimits.Tick), Now);
        if (stall > TimeSpan.Zero && Leader is not null && _lastLeaderContact < Now)
            _electionDeadline += stall < Now - _lastLeaderContact ? stall : Now - _lastLeaderContact;
        if (LeaderState is { } lead)
        {
            if (!lead.CheckQuorumAndReconfigure(stall))
                Resign(successor: null);
        }
        else if (Now >= _electionDeadline)
        {
            if (Now - (_suspectedSince ??= Now) >= TableLimits.Silence)
                Leader = null;
            if (MayCampaign)
                StartElection(isPreVote: true);
        }
    }

    /// <summary>Ends this replica's leadership, and starts an election among the others.</summary>
    /// <param name="successor">A voter that has the whole log; null lets all of them compete.</param>
    public void Resign(Bytes32? successor)
    {
        StepDown();
        if (successor is { } next)
        {
            send(next, new TableMessage.TimeoutNow(log.Term));
            return;
        }
        foreach (var voter in Voters.Where(voter => voter != self))
            send(voter, new TableMessage.LeaderSteppedDown(log.Term));
    }

    /// <summary>Starts an election early if the leader disconnects. A killed process closes its connections
    /// immediately, so there is no need to wait for the election timeout.</summary>
    public void OnDisconnected(Bytes32 peer)
    {
        if (Leader?.Key != peer)
            return;
        Leader = null;
        _electionDeadline = Now + (TableLimits.Heartbeat * random.NextDouble());
    }

    TableMessage.RecoveryReply StateFor(long nonce)
        => new(log.Term, nonce, _verdict.IsTrusted(StateParts.Table), log.Position, Voters);

    /// <summary>A log that ends here may lack an entry that this replica acknowledged and then lost.</summary>
    bool IsBelowFloor(Position position) => _recovery?.Floor is { } floor && position.IsBehind(floor);

    void Recover(RaftRecovery recovery)
    {
        // Nobody answers a node that is not a member; it recovers once it is admitted.
        if (!Knows(self))
            return;
        if (recovery.Floor is null)
        {
            foreach (var peer in Members.Active.Union(Members.Guests).Except([self]))
                send(peer, new TableMessage.RecoveryRequest(log.Term, recovery.Nonce));
            OnRecoveryReply(self, StateFor(recovery.Nonce));
        }
        else if (!IsBelowFloor(log.Position))
        {
            var episode = _verdict.Episode;
            log.WhenStored(() => Recovered = episode);
        }
        else if (recovery.Active.Except(Members.Active).Any())
            _recovery = new RaftRecovery(random.NextInt64(), Now);
    }

    void OnRecoveryReply(Bytes32 from, TableMessage.RecoveryReply reply)
    {
        if (_recovery?.On(from, reply, Members, Now) != true)
            return;
        // It may have voted in the newest term, so that vote counts as spent.
        log.SaveTermAndVote(_recovery.Term, self);
        ResetElectionTimer(TableLimits.Heartbeat);
    }

    void BecomeFollower(Bytes32 leader, long timestamp)
    {
        Invariant.Require(LeaderState is null, "a term has at most one leader");
        _newestTimestamp = Leader is null ? timestamp : Math.Max(timestamp, _newestTimestamp);
        Leader = (leader, Math.Max(timestamp, Leader?.Timestamp ?? 0));
        RecordLeaderContact(TimeSpan.Zero);
        SendAppendResponse(leader, timestamp);
    }

    /// <summary>Records contact with the leader and resets the election timer, extended by the given delay. This
    /// replaces any delay announced earlier.</summary>
    void RecordLeaderContact(TimeSpan excused)
    {
        (_lastLeaderContact, _election, _suspectedSince) = (Now + excused, null, null);
        ResetElectionTimer(TableLimits.Election);
        _electionDeadline += excused;
    }

    void SendAppendResponse(Bytes32 to, long timestamp)
    {
        var response = new TableMessage.AppendResponse(log.Term, timestamp, log.Position, log.SnapshotOffset);
        log.WhenStored(() => send(to, response));
    }

    void StepDown()
    {
        (var lead, LeaderState, Leader, _election) = (LeaderState, null, null, null);
        lead?.FailPending();
        ResetElectionTimer(TableLimits.Election);
    }

    /// <summary>Sets a randomised election timeout. A replica that is leaving waits longer, so others go
    /// first.</summary>
    void ResetElectionTimer(TimeSpan least)
        => _electionDeadline = Now + (least * ((Members.Active.Contains(self) ? 1 : 3) + random.NextDouble()));

    /// <summary>Starts a leader election, or the pre-vote that precedes it.</summary>
    void StartElection(bool isPreVote)
    {
        var request = new TableMessage.RequestVote(
            log.Term + (HasLostQuorum ? ForcedTerms : 1), log.Position, isPreVote);
        _election = (request.Term, isPreVote, []);
        ResetElectionTimer(isPreVote ? TableLimits.Heartbeat : TableLimits.Election);
        if (!isPreVote)
        {
            Leader = null;
            log.SaveTermAndVote(request.Term, self);
        }
        log.WhenStored(() =>
        {
            foreach (var voter in Voters.Where(voter => voter != self))
                send(voter, request);
            OnVoteGranted(self, new TableMessage.VoteGranted(request.Term, isPreVote));
        });
    }

    /// <summary>Grants one vote per term, and only to a candidate whose log is at least as up to date.</summary>
    void OnRequestVote(Bytes32 from, TableMessage.RequestVote request)
    {
        if (request.Position.IsBehind(log.Position) || IsBelowFloor(request.Position)
            || (request.Position == default && !Members.Active.Contains(self)))
            return;
        if (request.IsPreVote)
        {
            if (LeaderState is not null || (Leader is not null && Now - _lastLeaderContact < TableLimits.Election))
                return;
            // Of two simultaneous pre-candidates with equal logs one yields, to avoid a split vote.
            if (_election is { IsPreVote: true } && from < self)
                _election = null;
        }
        else if (log.VotedFor.IsZero)
        {
            log.SaveTermAndVote(request.Term, from);
            ResetElectionTimer(TableLimits.Election);
        }
        else if (log.VotedFor != from)
            return;
        log.WhenStored(() => send(from, new TableMessage.VoteGranted(request.Term, request.IsPreVote)));
    }

    /// <summary>Counts votes. Winning the pre-vote starts the election; winning that makes a leader.</summary>
    void OnVoteGranted(Bytes32 from, TableMessage.VoteGranted vote)
    {
        if (_election is not var (term, isPreVote, votes) || (term, isPreVote) != (vote.Term, vote.IsPreVote))
            return;
        votes.Add(from);
        var voters = Voters;
        // After membership changes, a majority of the current members may be unaware of a log that earlier members
        // began, so an empty log needs every vote.
        var needsAll = (log.Position == default && !Members.AreFounders) || HasLostQuorum;
        var needed = needsAll ? voters.Count : (voters.Count / 2) + 1;
        if (!voters.Contains(self) || voters.Count(votes.Contains) < needed)
            return;
        _election = null;
        if (isPreVote)
            StartElection(isPreVote: false);
        else
            LeaderState = new RaftLeader(this, log);
    }
}
