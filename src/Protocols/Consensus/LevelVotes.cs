using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The vote that raises a chain's level. A vote is a membership request, and also supports all lower levels.
/// The level rises when the votes of more than two thirds of the active members are final.</summary>
static class LevelVotes
{
    /// <summary>Whether this member's vote would add to those that are final.</summary>
    public static bool IsNew(ChainState state, Bytes32 address, int level)
        => level > Math.Max(state.Level, state.PendingChanges.LevelVotes.GetValueOrDefault(address));

    /// <summary>Raises the level if the final votes allow it.</summary>
    public static ChainState Tally(ChainState state)
    {
        var votes = state.PendingChanges.LevelVotes;
        if (votes.IsEmpty)
            return state;
        var level = Math.Max(state.Level, QuorumLevel(state, votes));
        var open = votes.RemoveRange(votes
            .Where(vote => vote.Value <= level || !state.Ring.IsActive(Bytes32.Zero, vote.Key))
            .Select(static vote => vote.Key));
        return open.Count == votes.Count ? state
            : state.WithLevel(level).WithMembership(state.PendingChanges with { LevelVotes = open });
    }

    /// <summary>The highest level that a vote in the branch asks for, or the branch's own.</summary>
    public static int Target(ChainState state) => InBranch(state).Select(static vote => vote.Value)
        .Append(state.Level).Max();

    /// <summary>The requests that a leader includes. Votes wait until they form a quorum, because programs from
    /// before levels reject a frame with a vote: an attempt that fails must leave them able to run.</summary>
    public static IEnumerable<MemberOp> OnlyWithQuorum(ChainState state, IReadOnlyList<MemberOp> requests)
    {
        if (!requests.Any(IsVote))
            return requests;
        var level = QuorumLevel(state, InBranch(state).Concat(requests.Where(IsVote)
            .Select(static op => KeyValuePair.Create(op.Address, ChainLevel.Decode(op.Subject)))));
        return level > state.Level ? requests : requests.Where(static op => !IsVote(op));
    }

    /// <summary>The vote with which a member supports those of others; null if there are none. Until the branch has a
    /// vote, it carries the frame number of the vote that it supports, so that they expire together.</summary>
    /// <param name="pooled">Requests whose signatures have been verified.</param>
    public static (int Level, ulong Frame)? Supporting(FrameNode head, IEnumerable<MemberOp> pooled)
    {
        var state = head.State;
        if (Target(state) is var target && target > state.Level)
            return (target, head.Number);
        return pooled.Where(op => IsVote(op) && ChainLevel.Decode(op.Subject) > state.Level && op.Frame <= head.Number
                && state.Ring.IsActive(Bytes32.Zero, op.Address))
            .MaxBy(static op => op.Frame) is { } newest ? (ChainLevel.Decode(newest.Subject), newest.Frame) : null;
    }

    static bool IsVote(MemberOp op) => op.Wish == MemberRequestKind.Level;

    static IEnumerable<KeyValuePair<Bytes32, int>> InBranch(ChainState state) => state.PendingChanges.Waiting
        .Where(static change => change.Step == RingChangeKind.Level)
        .Select(static vote => KeyValuePair.Create(
            ChainHashes.AddressOf(vote.PublicKey), ChainLevel.Decode(vote.Subject)))
        .Concat(state.PendingChanges.LevelVotes);

    /// <summary>The highest level that a quorum supports; 0 if there is none.</summary>
    static int QuorumLevel(ChainState state, IEnumerable<KeyValuePair<Bytes32, int>> votes) => votes
        .Where(vote => state.Ring.IsActive(Bytes32.Zero, vote.Key))
        .OrderByDescending(static vote => vote.Value).DistinctBy(static vote => vote.Key)
        .ElementAtOrDefault(Voter.QuorumSize(state.Ring.Active(Bytes32.Zero).Count) - 1).Value;
}
