using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>Moves the leadership to the voter that is nearest to a majority. A distant leader states its round trip,
/// and followers that are much nearer answer with theirs. The node whose primaries make most commits need only be
/// about as near, since leading saves it a round trip for each. Members that are close together send nothing.</summary>
sealed class LeaderPlacement(RaftReplica replica, TableLog log, LeadershipTransfer transfer)
{
    /// <summary>A follower must be nearer this many times in a row, so that a burst of load moves nothing.</summary>
    const int Polls = 4;

    /// <summary>A node is preferred if it made this many commits since the last poll, and this share of all.</summary>
    const double CommitsMin = 5, CommitShareMin = 0.75;

    /// <summary>Such a node may be this much further from a majority: too little for the leadership to return.
    /// </summary>
    const double PreferredFactor = 1.25;

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5), GainMin = TimeSpan.FromMilliseconds(20);

    /// <summary>A transfer that fails has held up all calls for seconds.</summary>
    static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(5);

    readonly SortedDictionary<Bytes32, TimeSpan> _answers = [];
    readonly Dictionary<Bytes32, long> _commits = [];
    Dictionary<Bytes32, int> _streaks = [];
    TimeSpan _nextPoll;

    /// <summary>From this replica to its nearest majority; null if it is unknown.</summary>
    public TimeSpan? RoundTrip { get; set; }

    /// <summary>On the leader: a primary on that node commits to its database or volume.</summary>
    public void OnCommit(Bytes32 node) => _commits[node] = _commits.GetValueOrDefault(node) + 1;

    public void OnTick()
    {
        if (replica.Now < _nextPoll)
            return;
        _nextPoll = replica.Now + PollInterval;
        var (successor, busiest) = (EndPoll(), TakeBusiest());
        if (replica.LeaderState is null || RoundTrip is not { } own || own <= GainMin)
            return;
        if (successor is { } nearest)
        {
            _nextPoll = replica.Now + RetryAfter;
            transfer.HandTo(nearest);
            return;
        }
        foreach (var voter in replica.Voters.Where(voter => voter != replica.Self))
        {
            var stated = voter == busiest ? WithMargin(PreferredFactor * own) : own;
            replica.Send(voter, new TableMessage.Distance(log.Term, stated));
        }
    }

    public void On(Bytes32 from, TableMessage.Distance told)
    {
        if (told.Term != log.Term)
            return;
        if (replica.LeaderState is not null)
            _answers[from] = told.RoundTrip;
        else if (replica.Leader?.Key == from && RoundTrip is { } own && WithMargin(own) < told.RoundTrip)
            replica.Send(from, new TableMessage.Distance(log.Term, own));
    }

    static TimeSpan WithMargin(TimeSpan roundTrip) => (1.5 * roundTrip) + GainMin;

    Bytes32? TakeBusiest()
    {
        var least = Math.Max(CommitsMin, CommitShareMin * _commits.Values.Sum());
        var busiest = _commits.Keys.Where(node => _commits[node] >= least).Cast<Bytes32?>().FirstOrDefault();
        _commits.Clear();
        return busiest;
    }

    /// <returns>The nearest follower that has answered often enough.</returns>
    Bytes32? EndPoll()
    {
        _streaks = _answers.Keys.ToDictionary(static key => key, key => _streaks.GetValueOrDefault(key) + 1);
        var nearest = _answers.Keys.Where(key => _streaks[key] >= Polls).OrderBy(key => _answers[key])
            .Cast<Bytes32?>().FirstOrDefault();
        _answers.Clear();
        return nearest;
    }
}
