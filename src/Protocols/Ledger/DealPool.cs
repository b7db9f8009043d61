using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>All deals together, as one more prover of each frame.</summary>
static class DealPool
{
    public const string Name = "holders";

    /// <summary>The pool scores at most this many times as much as all members.</summary>
    const uint ScoreRatioMax = 4;

    /// <summary>No key has this address, so only proofs of deals can collect its earnings.</summary>
    public static Bytes32 Address { get; } = new TaggedHash("qa/market/pool").Of(ReadOnlySpan<byte>.Empty);

    /// <summary>The members' scores and that of the pool, by ascending address.</summary>
    public static IReadOnlyList<ProverReward> AddTo(IReadOnlyList<ProverReward> members, ulong dealBytes)
    {
        if (dealBytes == 0)
            return members;
        var total = members.Aggregate(UInt128.Zero, static (sum, member) => checked(sum + member.Score));
        var mebibytes = ((UInt128)dealBytes << 32) >> 20;
        var score = UInt128.Min(WorkScore.StorageWeight * mebibytes, checked(ScoreRatioMax * total));
        var pool = new ProverReward(Address, score, 0, dealBytes, 0, 0);
        return [.. members.Append(pool).OrderBy(static prover => prover.Prover)];
    }
}
