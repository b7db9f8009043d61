using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The members that a node may wait for.</summary>
static class ExpectedMembers
{
    /// <summary>The other Active members, except those that a pending recovery has declared lost.</summary>
    public static IEnumerable<Member> OtherThan(Bytes32 self, Genesis genesis, FrameNode head)
    {
        var survivors = Survivors(genesis, head);
        return head.State.Ring.Active(Bytes32.Zero)
            .Where(one => one.Address != self && survivors?.Contains(one.Member.PublicKey) != false)
            .Select(one => one.Member);
    }

    /// <summary>The most peers that a node may need before it leads. Validators come and go without notice, so they
    /// count only as far as a quorum needs them.</summary>
    public static int PeersOf(Bytes32 self, Genesis genesis, FrameNode head)
    {
        if (!head.State.Validators.IsOpen)
            return OtherThan(self, genesis, head).Count();
        var survivors = Survivors(genesis, head);
        Voter[] voters = [.. head.State.Voters.Where(voter => survivors?.Contains(voter.PublicKey) != false)];
        int[] others = [.. voters.Where(one => one.Address != self).Select(one => one.Weight).OrderDescending()];
        var seats = voters.Sum(static voter => voter.Weight);
        var (peers, reached) = (0, seats - others.Sum());
        while (peers < others.Length && reached < Voter.QuorumSize(seats))
            reached += others[peers++];
        return peers;
    }

    static IReadOnlyList<Bytes32>? Survivors(Genesis genesis, FrameNode head)
        => genesis.Recovery is { } recovery && head.Number < recovery.From ? recovery.MemberKeys : null;
}
