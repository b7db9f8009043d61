using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The members that a node may wait for.</summary>
static class ExpectedMembers
{
    /// <summary>The other Active members, except those that a pending recovery has declared lost.</summary>
    public static IEnumerable<Member> OtherThan(Bytes32 self, Genesis genesis, FrameNode head)
    {
        var survivors = genesis.Recovery is { } recovery && head.Number < recovery.From ? recovery.MemberKeys : null;
        return head.State.Ring.Active(Bytes32.Zero)
            .Where(one => one.Address != self && survivors?.Contains(one.Member.PublicKey) != false)
            .Select(one => one.Member);
    }
}
