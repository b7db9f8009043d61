using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A member's committed record with the values derived from the chain.</summary>
/// <param name="Member">Its record, as committed.</param>
/// <param name="MissRun">Consecutive challenges it missed; follows from the chain, hence is not committed.</param>
/// <param name="Key">Its key in the ring trie.</param>
/// <param name="ValueHash">Its value there.</param>
sealed record RingMember(Member Member, ulong MissRun, Bytes32 Key, Bytes32 ValueHash)
{
    public Bytes32 Address => Member.Address;

    /// <summary>Number of the frame that brought it into its present state.</summary>
    public ulong Since { get; init; }

    /// <summary>The frame number in its last granted request. Older requests are ignored as replays.</summary>
    public ulong Asked { get; init; }

    /// <summary>Final checkpoints in a row that it did not vote on.</summary>
    public ulong Silence { get; init; }

    public static RingMember Of(Member member) => new(member, 0, member.Key(), member.ValueHash());

    /// <summary>Records a proof in <paramref name="frame"/>. Seniority loses the square of the preceding run of misses,
    /// then gains one.</summary>
    internal RingMember Answered(ulong frame)
    {
        var penalty = (UInt128)MissRun * MissRun;
        var kept = penalty >= Member.Seniority ? 0 : Member.Seniority - (ulong)penalty;
        var member = Member with { Seniority = kept + 1, LastActive = frame };
        return Having(member) with { MissRun = 0, Silence = 0 };
    }

    internal RingMember Having(Member member) => this with { Member = member, ValueHash = member.ValueHash() };

    internal RingMember Missed() => this with { MissRun = MissRun + 1 };

    /// <summary>Records a miss and its frame, so that the next turn goes to another member or shard.</summary>
    internal RingMember MissedTurn(ulong frame) => Having(Member with { LastActive = frame }).Missed();

    /// <summary>Rank: joinFrame ascending, seniority descending, address ascending.</summary>
    internal static int ByRank(RingMember left, RingMember right)
    {
        var order = left.Member.JoinFrame.CompareTo(right.Member.JoinFrame);
        if (order == 0) order = right.Member.Seniority.CompareTo(left.Member.Seniority);
        return order == 0 ? left.Address.CompareTo(right.Address) : order;
    }
}
