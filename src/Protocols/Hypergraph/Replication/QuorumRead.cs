using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>Collects the states of replicas until together they hold every acknowledged write.</summary>
sealed class QuorumRead
{
    readonly ReplicaState _own;
    readonly int _members;
    readonly SortedSet<Bytes32> _silent;
    readonly List<ReplicaState> _counted = [];
    int _mismatched;

    /// <param name="members">The active members. A node that is not one of them does not count itself.</param>
    public QuorumRead(Bytes32 self, ReplicaState own, IReadOnlyList<Bytes32> members)
    {
        (_own, _members, _silent) = (own, members.Count, [.. members]);
        OnAnswer(self, own);
    }

    /// <summary>Majorities of two sets overlap only if the sets differ by one member. After more changes, such as
    /// several evictions, one of the majority must have caught up in between.</summary>
    public bool IsReached => ReadQuorum.IsReached(_members,
        _counted.Exists(static state => state is { IsTrusted: true, IsCurrent: true })
            ? _counted.Count(static state => state.IsTrusted)
            : 0,
        _counted.Count);

    public bool HasFailed => _silent.Count == 0 && !IsReached;

    /// <summary>Why there is no quorum, for the client.</summary>
    public string Obstacle => _counted.Count > _members / 2
        ? $"{_counted.Count} of the {_members} replicas answered, but too few of them have caught up after a lost or "
            + "restored disk or a membership change; start the other members"
        : _counted.Count + _mismatched > _members / 2
            ? "the replicas are changing members or repairing a forked log; try again"
            : $"no majority of the {_members} replicas answered; see `quil node peers`";

    /// <param name="state">Null if the member did not answer.</param>
    /// <returns>Whether this answer completed the quorum.</returns>
    public bool OnAnswer(Bytes32 member, ReplicaState? state)
    {
        if (!_silent.Remove(member) || state is null || IsReached)
            return false;
        if (ReferenceEquals(state, _own) || state.Matches(_own))
            _counted.Add(state);
        else
            _mismatched++;
        return IsReached;
    }

    /// <summary>Where the logs of the other replicas in the quorum end, for the shard with this index.</summary>
    public IEnumerable<LogEnd> EndsOf(int index)
        => _counted.Where(state => !ReferenceEquals(state, _own)).SelectMany(state => state.Shards[index].Ends);
}
