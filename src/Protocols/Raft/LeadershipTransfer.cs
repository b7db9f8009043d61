using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>Raft's leadership transfer (Ongaro's dissertation, section 3.10), for a replica that is about to stop or is
/// far from the others. A call that is in flight when the leader changes has an unknown outcome, so the followers first
/// hold back new calls and wait for the answers to the others. Every wait is limited, since messages can be lost.
/// </summary>
sealed class LeadershipTransfer(RaftReplica replica, TableLog log)
{
    /// <summary>How long a leader waits for followers that do not pause, and for anything at all.</summary>
    static readonly TimeSpan PauseWaitMax = TimeSpan.FromSeconds(1), WaitMax = TimeSpan.FromSeconds(3);

    /// <summary>A peer that sends other messages this long after its last announcement has restarted.</summary>
    static readonly TimeSpan RestartedAfter = 4 * TableLimits.Tick;

    readonly SortedDictionary<Bytes32, TimeSpan> _announced = [];
    readonly HashSet<Bytes32> _disconnected = [];
    readonly ClosedPeers _closed = new();

    /// <summary>On the leader: the followers that have paused, and whether they are drained.</summary>
    readonly Dictionary<Bytes32, bool> _paused = [];
    (long Term, TimeSpan Since)? _transfer;
    (long Term, TimeSpan Until) _pause;
    TableMessage.CallsPaused? _reported;
    bool _isLeaving;

    /// <summary>The successor in a transfer of a leader that keeps running.</summary>
    Bytes32 _chosen;

    /// <summary>Whether this replica's new calls wait for the next leader.</summary>
    public bool PausesCalls => IsTransferring || (_pause.Term == log.Term && Now < _pause.Until);

    /// <summary>Whether it has begun a transfer, which no new leader has ended yet.</summary>
    public bool IsUnderWay => IsTransferring
        || (_transfer is not null && replica is { LeaderState: null, Leader: null } && IsMajority(Staying));

    public IEnumerable<Bytes32> LeavingPeers => _announced.Keys.Where(IsLeaving);

    /// <summary>See <see cref="ClosedPeers"/>.</summary>
    public Bytes32[] EndedPeers => _closed.At(Now);

    bool IsTransferring => replica.LeaderState is not null && _transfer?.Term == log.Term;

    IEnumerable<Bytes32> Peers => replica.Members.Active.Union(replica.Members.Guests).Except([replica.Self]);

    IEnumerable<Bytes32> Staying => replica.Voters.Where(key => !IsLeaving(key) && !_disconnected.Contains(key));

    TimeSpan Now => replica.Now;

    public bool IsLeaving(Bytes32 member) => member == replica.Self ? _isLeaving
        : _announced.TryGetValue(member, out var at) && Now - at < TableLimits.Election;

    /// <summary>On the leader: whether a node waits for its last answers, so that its long polls must end.</summary>
    public bool IsDraining(Bytes32 node) => IsTransferring && (node == replica.Self || _paused.ContainsKey(node));

    public void Leave()
    {
        if (_isLeaving)
            return;
        (_isLeaving, _transfer) = (true, null);
        OnTick();
    }

    /// <summary>On the leader: begins a transfer that is abandoned rather than fail a call.</summary>
    public void HandTo(Bytes32 successor)
    {
        if (_isLeaving)
            return;
        (_chosen, _transfer) = (successor, (log.Term, Now));
        _paused.Clear();
        AnnounceHandover();
    }

    public void OnTick()
    {
        if (!_isLeaving)
            return;
        BeginOrAbandon();
        // The pause outlasts the resignation, since followers would send their calls here until the election.
        foreach (var peer in Peers)
            replica.Send(peer, new TableMessage.Leaving(log.Term, _transfer?.Term == log.Term));
    }

    public void OnDisconnected(Bytes32 peer)
    {
        _disconnected.Add(peer);
        _closed.OnClosed(peer, Now);
    }

    /// <summary>Must see every message.</summary>
    /// <returns>Whether the message is only for this class.</returns>
    public bool On(Bytes32 from, TableMessage message)
    {
        _disconnected.Remove(from);
        _closed.OnMessage(from, Now);
        switch (message)
        {
            case TableMessage.Leaving leaving:
                _announced[from] = Now;
                OnPause(from, leaving.Term, leaving.PausesCalls);
                return true;
            case TableMessage.HandingOver handover:
                OnPause(from, handover.Term, handover.PausesCalls);
                return true;
            case TableMessage.CallsPaused paused:
                if (paused.Term == log.Term)
                    _paused[from] = paused.IsDrained || _paused.GetValueOrDefault(from);
                return true;
            default:
                if (_announced.TryGetValue(from, out var at) && Now - at > RestartedAfter)
                    _announced.Remove(from);
                return false;
        }
    }

    /// <summary>Call after inputs.</summary>
    /// <param name="isDrained">All calls that this node has passed to the leader are answered.</param>
    public void Flush(bool isDrained)
    {
        if (IsTransferring && _isLeaving)
            BeginOrAbandon();
        if (IsTransferring && _isLeaving)
            ResignIfReady(replica.LeaderState!, isDrained);
        else if (IsTransferring)
            HandOverIfReady(replica.LeaderState!, isDrained);
        else if (PausesCalls && replica.Leader is var (leader, _) && _reported?.IsDrained != isDrained)
            replica.Send(leader, _reported = new(log.Term, isDrained));
    }

    void OnPause(Bytes32 from, long term, bool pausesCalls)
    {
        if (term == log.Term && replica.Leader?.Key == from)
            (_pause, _reported) = (pausesCalls ? (log.Term, Now + WaitMax) : default, null);
    }

    void AnnounceHandover()
    {
        foreach (var peer in Peers)
            replica.Send(peer, new TableMessage.HandingOver(log.Term, IsTransferring));
    }

    void HandOverIfReady(RaftLeader lead, bool isDrained)
    {
        var canLead = Staying.Contains(_chosen) && lead.Members.Contains(_chosen) && lead.IsReachable(_chosen);
        if (!canLead || Now - _transfer!.Value.Since >= WaitMax)
        {
            _transfer = null;
            AnnounceHandover();
        }
        else if (isDrained && ArePeersDrained(lead, silentOnes: false) && lead.IsIdle && lead.HasWholeLog(_chosen))
            replica.Resign(_chosen);
    }

    /// <param name="silentOnes">Whether a follower that has not paused counts as drained.</param>
    bool ArePeersDrained(RaftLeader lead, bool silentOnes)
        => Peers.Where(lead.IsReachable).Except(_disconnected).All(peer => _paused.GetValueOrDefault(peer, silentOnes));

    /// <summary>Without a majority that stays, the leader serves the last calls of all who stop.</summary>
    void BeginOrAbandon()
    {
        if (replica.LeaderState is not { } lead)
            return;
        if (!IsMajority(Staying.Where(lead.IsReachable)))
            _transfer = null;
        else if (!IsTransferring)
        {
            _transfer = (log.Term, Now);
            _paused.Clear();
        }
    }

    void ResignIfReady(RaftLeader lead, bool isDrained)
    {
        var waited = Now - _transfer!.Value.Since;
        var areDrained = ArePeersDrained(lead, silentOnes: waited >= PauseWaitMax);
        var successor = Staying.Where(key => _paused.ContainsKey(key) && lead.HasWholeLog(key))
            .Cast<Bytes32?>().FirstOrDefault();
        var isReady = isDrained && areDrained && lead.IsIdle && (successor is not null || waited >= PauseWaitMax);
        if (isReady || waited >= WaitMax)
            replica.Resign(successor);
    }

    bool IsMajority(IEnumerable<Bytes32> voters) => voters.Count() > replica.Voters.Count / 2;
}
