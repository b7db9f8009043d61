using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>What must hold before a node requests a change of the active members, and again before the change counts as
/// complete. As in Raft, members change one at a time, and a majority of each set has all acknowledged data before the
/// next change: any two consecutive majorities overlap, so nothing is lost.</summary>
/// <param name="Active">The members now.</param>
/// <param name="Next">The members after the request; the same once the change has been made.</param>
sealed record MembershipStep(Bytes32 Self, IReadOnlyList<Bytes32> Active, IReadOnlyList<Bytes32> Next)
{
    /// <param name="hasJoined">The newest change made this node an active member.</param>
    /// <returns>Null if the node waits for no data.</returns>
    public static MembershipStep? Of(
        Bytes32 self, DesiredMembership aim, MemberState? state, IReadOnlyList<Bytes32> active, bool hasJoined)
        => (aim, state) switch
        {
            (DesiredMembership.Member, MemberState.Joining or MemberState.Paused)
                => new(self, active, [.. active, self]),
            (not DesiredMembership.Member, MemberState.Active) => new(self, active, [.. active.Except([self])]),
            (_, MemberState.Leaving) or (DesiredMembership.Away, MemberState.Paused) => new(self, active, active),
            (_, MemberState.Active) when hasJoined => new(self, active, active),
            _ => null,
        };

    /// <summary>The requests that a leader may include after this frame: at most one that changes the active members,
    /// signed after the previous change. This is not a rule of validity, since stored chains have frames without it.
    /// </summary>
    public static IEnumerable<MemberOp> OneAtATime(ChainState state, IEnumerable<MemberOp> requests)
    {
        var isBusy = state.PendingChanges.Waiting.Any(change => ChangesMembers(state, change.Step, change.PublicKey));
        foreach (var request in requests)
        {
            var changes = ChangesMembers(state, (RingChangeKind)request.Wish, request.PublicKey);
            if (changes && (isBusy || request.Frame < state.PendingChanges.Changed))
                continue;
            isBusy |= changes;
            yield return request;
        }
    }

    /// <summary>Whether these replicas are enough to hold the shards.</summary>
    public bool IsHeldBy(IReadOnlyCollection<Bytes32> holders)
        => IsMajority(holders, Active) && IsMajority(holders, Next);

    /// <summary>Whether the committed voters of the services table allow the step.</summary>
    public bool IsAllowedBy(IReadOnlyList<Bytes32> voters) => Next.Count.CompareTo(Active.Count) switch
    {
        < 0 => voters.All(Active.Contains) && IsMajority(voters, Next),
        0 => voters.Contains(Self) == Active.Contains(Self),
        > 0 => true,
    };

    static bool IsMajority(IReadOnlyCollection<Bytes32> some, IReadOnlyList<Bytes32> all)
        => all.Count(some.Contains) > all.Count / 2;

    static bool ChangesMembers(ChainState state, RingChangeKind step, Bytes32 key)
        => step is RingChangeKind.ConfirmJoin or RingChangeKind.Resume
            || (step is RingChangeKind.Leave or RingChangeKind.Pause or RingChangeKind.Evict or RingChangeKind.Kick
                && state.Ring.Find(Bytes32.Zero, ChainHashes.AddressOf(key))?.Member.State == MemberState.Active);
}
