using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Kicks a member once more than two thirds of the other active members have voted for that. Eviction would
/// not remove a thief who keeps voting. A vote takes the place of the voter's admission of an applicant.</summary>
static class RevocationVotes
{
    static readonly TaggedHash Tag = new("qa/member/revoke");

    /// <summary>Whether the key is a member that has neither left nor been kicked.</summary>
    public static bool IsRemovable(ProverRing ring, Bytes32 key)
        => !MemberRules.NeedsAdmission(ring.Find(Bytes32.Zero, ChainHashes.AddressOf(key)));

    /// <summary>Whether the vote would have an effect. Votes are counted only when one is added, so one may be repeated
    /// if they became a quorum because another member left.</summary>
    public static bool IsWanted(Bytes32 voter, Bytes32 key, ChainState state)
        => state.Level >= ChainLevel.Safety && voter != ChainHashes.AddressOf(key) && IsRemovable(state.Ring, key)
            && (state.PendingChanges.Admitted.GetValueOrDefault(voter) != VoteAgainst(key)
                || HasQuorum(state.Ring, state.PendingChanges, key));

    /// <summary>Records a final vote. The one that completes the quorum queues the kick.</summary>
    public static PendingRingChanges Count(ProverRing ring, PendingRingChanges moves, RingChange vote)
    {
        var (key, against) = (vote.Subject, VoteAgainst(vote.Subject));
        if (!IsRemovable(ring, key)
            || moves.Waiting.Any(one => one.Step == RingChangeKind.Kick && one.PublicKey == key))
            return moves;
        moves = moves with { Admitted = moves.Admitted.SetItem(ChainHashes.AddressOf(vote.PublicKey), against) };
        return !HasQuorum(ring, moves, key) ? moves : moves with
        {
            Admitted = moves.Admitted.RemoveRange(
                moves.Admitted.Where(pair => pair.Value == against).Select(static pair => pair.Key)),
            Waiting = moves.Waiting.Enqueue(new RingChange(vote.Frame, RingChangeKind.Kick, key, default, 0)),
        };
    }

    static bool HasQuorum(ProverRing ring, PendingRingChanges moves, Bytes32 key)
    {
        var (others, against) = (ring.Active(Bytes32.Zero).Where(one => one.Member.PublicKey != key).ToList(),
            VoteAgainst(key));
        return others.Count(one => moves.Admitted.GetValueOrDefault(one.Address) == against)
            >= Voter.QuorumSize(others.Count);
    }

    static Bytes32 VoteAgainst(Bytes32 key) => Tag.Of(key.ToArray());
}
