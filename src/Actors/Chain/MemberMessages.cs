using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>To the chain: what this node wants to be from now on. Answer: <see cref="MemberStanding"/>.</summary>
public sealed record SetAim(MemberAim Aim);

/// <summary>To the chain: this node wants to see the owner of a key among the members. Answer:
/// <see cref="MemberStanding"/>.</summary>
public sealed record AdmitMember(Bytes32 PublicKey);

/// <summary>To the chain. Answer: <see cref="MemberStanding"/>.</summary>
public sealed record GetMembers
{
    public static GetMembers Instance { get; } = new();
}

/// <summary>The members as of the head, and this node among them.</summary>
/// <param name="Aim">What it wants to be.</param>
/// <param name="State">What it is; null for one that never was a member.</param>
/// <param name="Head">Number of the head; 0 while the chain is recovering.</param>
/// <param name="Members">All who are or were members, by address.</param>
/// <param name="Applicants">Keys of those who want to join.</param>
/// <param name="Copies">It copies what the members have, to take part again.</param>
public sealed record MemberStanding(
    MemberAim Aim, MemberState? State, ulong Head, IReadOnlyList<MemberFact> Members,
    IReadOnlyList<Bytes32> Applicants, bool Copies)
{
    /// <summary>The frame in which the active members last changed.</summary>
    internal ulong Changed { get; init; }

    /// <summary>The data that this node's join, pause or leave waits for; null if it waits for none.</summary>
    internal string? WaitsFor { get; init; }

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
    public static MemberStanding None { get; } = new(MemberAim.Out, null, 0, [], [], false);
}

/// <summary>One who is or was a member.</summary>
/// <param name="Since">The frame that brought it into its state.</param>
/// <param name="Silence">Final checkpoints in a row that it did not vote on.</param>
/// <param name="Position">Its turn to lead behind the head; negative for one that does not.</param>
public sealed record MemberFact(Member Member, ulong Since, ulong Silence, int Position);
