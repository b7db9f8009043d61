using QuilActors.Protocols.Os.Table;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>Moves the leadership to the voter that is nearest to a majority. A distant leader states its round trip,
/// and followers that are much nearer answer with theirs. Members that are close together send nothing.</summary>
sealed class LeaderPlacement(RaftReplica replica, TableLog log, LeadershipTransfer transfer)
{
    /// <summary>A follower must be nearer this many times in a row, so that a burst of load moves nothing.</summary>
    const int Polls = 4;

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5), GainMin = TimeSpan.FromMilliseconds(20);

    /// <summary>A transfer that fails has held up all calls for seconds.</summary>
    static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(5);

    readonly SortedDictionary<Bytes32, TimeSpan> _answers = [];
    Dictionary<Bytes32, int> _streaks = [];
    TimeSpan _nextPoll;

    /// <summary>From this replica to its nearest majority; null if it is unknown.</summary>
    public TimeSpan? RoundTrip { get; set; }

    public void OnTick()
    {
        if (replica.Now < _nextPoll)
            return;
        _nextPoll = replica.Now + PollInterval;
        var successor = EndPoll();
        if (replica.LeaderState is null || RoundTrip is not { } own || own <= GainMin)
            return;
        if (successor is { } nearest)
        {
            _nextPoll = replica.Now + RetryAfter;
            transfer.HandTo(nearest);
            return;
        }
        foreach (var voter in replica.Voters.Where(voter => voter != replica.Self))
            replica.Send(voter, new TableMessage.Distance(log.Term, own));
    }

    public void On(Bytes32 from, TableMessage.Distance told)
    {
        if (told.Term != log.Term)
            return;
        if (replica.LeaderState is not null)
            _answers[from] = told.RoundTrip;
        else if (replica.Leader?.Key == from && RoundTrip is { } own && (1.5 * own) + GainMin < told.RoundTrip)
            replica.Send(from, new TableMessage.Distance(log.Term, own));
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
