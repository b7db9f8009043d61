using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>From chain level 2 on, a frame challenges one member for one shard, and members are paid between their
/// turns. The schedule is least recently challenged first. Unlike a rotation by frame number, it skips nobody when
/// members and shards come and go, or when a frame has no new pulse.</summary>
static class ProofTurns
{
    /// <summary>After this many consecutive misses a member is paid for none of its shards, so that an outage or a
    /// wiped disk need not be detected shard by shard.</summary>
    public const ulong MissesToSuspend = 2;

    public static bool AreInForce(ChainState state) => state.Level >= ChainLevel.Stripes;

    /// <summary>Whom the frame challenges, and for which shard; null if nobody.</summary>
    public static (ShardCommit Shard, RingMember Prover)? DueAt(FrameNode frame)
    {
        if (!frame.IsChallenge || frame.State.Validators.IsOpen)
            return null;
        var ring = RingAfter(frame);
        var prover = ring.Active(Bytes32.Zero).MinBy(static member => (member.Member.LastActive, member.Address));
        return prover is not null && ShardsOf(prover, frame.State, ring).ToArray() is { Length: > 0 } shards
            ? shards.MinBy(static pair => (pair.Prover.Member.LastActive, pair.Shard.Entry.ShardId))
            : null;
    }

    /// <summary>The storage that a child of <paramref name="parent"/> pays for, given the child's results.</summary>
    public static IReadOnlyList<StorageCredit> Credits(
        FrameNode parent, IReadOnlyList<AcceptedProof> accepted, IReadOnlyList<MissedProof> missed)
    {
        if (parent.State.Validators.IsOpen)
            return [];
        var ring = RingAfter(parent).WithProofResults(parent.Number + 1, accepted, missed, inTurns: true);
        var ranked = parent.State.Ring.Active(Bytes32.Zero);
        var credits = new List<StorageCredit>();
        for (var rank = 0; rank < ranked.Count; rank++)
        {
            var member = ring.Find(Bytes32.Zero, ranked[rank].Address)!;
            var paid = ShardsOf(member, parent.State, ring).Where(pair => IsPaid(member, pair.Prover)).ToArray();
            if (paid.Length == 0)
                continue;
            var bytes = paid.Aggregate(0UL, static (sum, pair) => checked(sum + pair.Shard.Entry.Bytes));
            credits.Add(new StorageCredit(
                member.Address, paid.Length, bytes, rank / ConsensusLimits.RingMembers, ranked.Count));
        }
        return credits;
    }

    /// <summary>A change of membership clears the misses, so only a turn since then counts.</summary>
    static bool IsPaid(RingMember inFilter, RingMember inShard)
        => inFilter.MissRun < MissesToSuspend && inShard.MissRun == 0 && inShard.Member.LastActive > inFilter.Since;

    static IEnumerable<(ShardCommit Shard, RingMember Prover)> ShardsOf(
        RingMember member, ChainState state, ProverRing ring)
    {
        foreach (var shard in state.Shards.Values)
        {
            if (shard.Entry.LeafCount > 0 && ring.Find(shard.Entry.ShardId, member.Address) is { } inShard)
                yield return (shard, inShard);
        }
    }

    /// <summary>Execution is delayed by some pulses, so the newest results are not in the frame's state yet.</summary>
    static ProverRing RingAfter(FrameNode frame) => frame.Pending.Aggregate(frame.State.Ring,
        static (ring, next) => ring.WithProofResults(next.Number, next.Accepted, next.Missed, inTurns: true));
}
