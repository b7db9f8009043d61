using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Raft;

/// <summary>Raft assumes that a replica never forgets its term, vote and log. One that did first asks the others for an
/// upper bound on what it may have promised, as in the recovery protocol of Viewstamped Replication.</summary>
/// <param name="nonce">Distinguishes the replies to this recovery from older ones.</param>
sealed class RaftRecovery(long nonce, TimeSpan startedAt)
{
    /// <summary>An election in which the replica voted before the loss has ended after this time.</summary>
    static readonly TimeSpan ElectionMax = 4 * TableLimits.Election;

    readonly SortedDictionary<Bytes32, (TableMessage.RecoveryReply Reply, TimeSpan At)> _replies = [];

    public long Nonce => nonce;

    /// <summary>Every committed entry is at or before this position. Null until a quorum has answered.</summary>
    public Position? Floor { get; private set; }

    /// <summary>The members when the floor was set. It may be out of reach once one of them is gone.</summary>
    public IReadOnlyList<Bytes32> Active { get; private set; } = [];

    /// <summary>The highest term that any replica reported.</summary>
    public long Term => _replies.Values.Max(static one => one.Reply.Term);

    /// <summary>Takes an answer, the replica's own included.</summary>
    /// <returns>Whether it completed the quorum.</returns>
    public bool On(Bytes32 from, TableMessage.RecoveryReply reply, TableMembers members, TimeSpan now)
    {
        if (Floor is not null || reply.Nonce != nonce || members.Active.Count == 0)
            return false;
        _replies[from] = (reply, now);
        // Only a replica that can be elected sets the floor, or no log might ever reach it.
        var newest = _replies.Where(one => one.Value.Reply.Voters.Contains(one.Key))
            .Select(static one => one.Value.Reply).MaxBy(static one => (one.Position.Term, one.Position.Index));
        if (newest is null || !IsQuorumOf(members.Active, members) || !IsQuorumOf(newest.Voters, members))
            return false;
        (Floor, Active) = (newest.Position, members.Active);
        return true;
    }

    bool IsQuorumOf(IReadOnlyList<Bytes32> voters, TableMembers members) => ReadQuorum.IsReached(voters.Count,
        voters.Count(voter => _replies.TryGetValue(voter, out var one) && one.Reply.IsTrusted
            && one.At - startedAt >= ElectionMax),
        voters.Count(voter => _replies.ContainsKey(voter) || members.Expelled.Contains(voter)
            || !(members.Active.Contains(voter) || members.Guests.Contains(voter))));
}
