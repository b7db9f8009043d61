using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Contracts;

/// <summary>To the chain: set this node's desired membership state. Answer: <see cref="MembershipStatus"/>.</summary>
sealed record SetDesiredMembership(DesiredMembership Aim);

/// <summary>To the chain: sponsor the admission of the node with this key. Answer:
/// <see cref="MembershipStatus"/>.</summary>
sealed record AdmitMember(Bytes32 PublicKey);

/// <summary>To the chain: this node's operator has revoked the key. Answer: <see cref="MembershipStatus"/>.</summary>
sealed record ExpelMember(Bytes32 PublicKey);

/// <summary>On the event stream, with the first head and each one that has other members or another level.</summary>
sealed record MembersChanged(MembershipStatus Standing);

/// <summary>To the chain: vote once to raise the level. Answer: <see cref="MembershipStatus"/>.</summary>
sealed record VoteForLevel(int Level);

/// <summary>For an open chain. Answer: <see cref="LevelStanding"/>.</summary>
/// <param name="Vote">Stored first: the level for which this node's seats vote; 0 for none.</param>
sealed record GetLevelStanding(int? Vote = null);

/// <summary>On the event stream, with each head whose level the node has not recorded yet. A level rises only by final
/// votes, so no reorg can prevent it.</summary>
sealed record LevelReached(int Level);

/// <summary>Asks the chain for its members. Answer: <see cref="MembershipStatus"/>.</summary>
sealed record GetMembers
{
    public static GetMembers Instance { get; } = new();
}

/// <summary>The membership status at the head, of all members and of this node.</summary>
/// <param name="Aim">This node's desired state.</param>
/// <param name="State">Its actual state; null if it has never been a member.</param>
/// <param name="Head">Number of the head; 0 while the chain is recovering.</param>
/// <param name="Members">All who are or were members, by address.</param>
/// <param name="Applicants">Keys of those who want to join.</param>
/// <param name="Copies">It is copying the members' data in order to become active.</param>
sealed record MembershipStatus(
    DesiredMembership Aim, MemberState? State, ulong Head, IReadOnlyList<MemberFact> Members,
    IReadOnlyList<Bytes32> Applicants, bool Copies)
{
    /// <summary>The frame in which the active members last changed.</summary>
    internal ulong Changed { get; init; }

    /// <summary>The newest frame that the head records as final.</summary>
    internal ulong Final { get; init; }

    internal bool IsMarketOpen { get; init; }

    /// <summary>The head was made about now.</summary>
    internal bool IsRecent { get; init; }

    /// <summary>Those of the head.</summary>
    internal ValidatorState Validators { get; init; } = ValidatorState.None;

    /// <summary>The level at the head.</summary>
    internal int Level { get; init; }

    /// <inheritdoc cref="LevelVotes.Target"/>
    internal int TargetLevel { get; init; }

    /// <summary>The data that this node's join, pause or leave waits for; null if it waits for none.</summary>
    internal string? WaitsFor { get; init; }

    /// <summary>Who is excluded, which takes effect before the chain removes them.</summary>
    internal KeyHistory KeyHistory { get; init; } = KeyHistory.Empty;

    /// <summary>The chain.</summary>
    public Bytes32 Filter { get; init; }

    /// <summary>Finality may still need this node's votes, even if it has paused.</summary>
    public bool IsVoter { get; init; }

    /// <summary>Keys of the members that count in quorums.</summary>
    internal IReadOnlyList<Bytes32> ActiveKeys => KeysOf(static state => state == MemberState.Active);

    /// <summary>Keys of all that have neither left nor been kicked.</summary>
    internal IReadOnlyList<Bytes32> CurrentKeys
        => KeysOf(static state => state is not (MemberState.Left or MemberState.Kicked));

    internal IReadOnlyList<Bytes32> KeysOf(Func<MemberState, bool> matches)
        => [.. Members.Where(one => matches(one.Member.State)).Select(static one => one.Member.PublicKey)];

    /// <summary>While the chain is starting.</summary>
    public static MembershipStatus None { get; } = new(DesiredMembership.Out, null, 0, [], [], false);
}

/// <summary>A current or former member.</summary>
/// <param name="Since">The frame that brought it into its state.</param>
/// <param name="Silence">Final checkpoints in a row that it did not vote on.</param>
/// <param name="Position">Its position in the next frame's leader order; negative if it does not lead.</param>
sealed record MemberFact(Member Member, ulong Since, ulong Silence, int Position);
