using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The founders' decision to open consensus. The numbers are zero until a quorum has cast the same
/// <see cref="ConsensusVote"/>.</summary>
/// <param name="OpensAt">The frame in which the notice ends.</param>
sealed record Opening(UInt128 TargetPower, UInt128 BondMin, ulong OpensAt) : ICanonical<Opening>
{
    public static Opening None { get; } = new(0, 0, 0);

    /// <summary>The votes before the decision, by ascending address.</summary>
    public IReadOnlyList<(Bytes32 Member, ConsensusVote Vote)> Votes { get; init; } = [];

    public bool IsScheduled => OpensAt > 0;

    /// <summary>Counts an Active member's vote; null if it changes nothing.</summary>
    public Opening? With(Bytes32 member, ConsensusVote vote, ProverRing ring, ulong opensAt)
    {
        var votes = Votes.Where(cast => cast.Member != member && ring.IsActive(Bytes32.Zero, cast.Member))
            .Append((Member: member, Vote: vote)).OrderBy(static cast => cast.Member).ToArray();
        if (votes.Count(cast => cast.Vote == vote) >= Voter.QuorumSize(ring.Active(Bytes32.Zero).Count))
            return new Opening(vote.TargetPower, vote.BondMin, opensAt);
        return votes.SequenceEqual(Votes) ? null : this with { Votes = votes };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U128(TargetPower);
        writer.U128(BondMin);
        writer.U64(OpensAt);
        writer.Count(Votes.Count);
        foreach (var (member, vote) in Votes)
        {
            writer.B32(member);
            vote.Write(writer);
        }
    }

    public static Opening Read(ref CanonicalReader reader) => new(reader.U128(), reader.U128(), reader.U64())
    {
        Votes = reader.List(ConsensusLimits.MembersMax, Bytes32.Length + ConsensusVote.BytesExact,
            static (ref r) => (r.B32(), ConsensusVote.Read(ref r))),
    };
}
