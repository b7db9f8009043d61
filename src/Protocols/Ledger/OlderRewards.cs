using System.Numerics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>Policy of 1.4: a fixed amount per core and increment, whatever others do.</summary>
sealed class PreDuskReward : IRewardPolicy
{
    public const ulong UnitsPerIncrement = 1_200_000;

    public FrameReward Reward(FrameWork work) => Paid(work, work.PaidStorage.Select(credit => credit.Prover)
        .Append(work.Leader).Distinct().Select(prover => (prover, (UInt128)UnitsPerIncrement)));

    /// <summary>These policies have no scores: the emission is the sum of the payments.</summary>
    internal static FrameReward Paid(FrameWork work, IEnumerable<(Bytes32 Prover, UInt128 Units)> paid)
    {
        ProverReward[] provers = [.. paid.OrderBy(prover => prover.Prover)
            .Select(prover => new ProverReward(prover.Prover, 0, 0, 0, 0, prover.Units))];
        var sum = provers.Aggregate(UInt128.Zero, static (sum, prover) => checked(sum + prover.Units));
        return new FrameReward(0, work.WorldStateBytes, 0, sum, 0, provers);
    }
}

/// <summary>Policy of 2.0.1: by the bits of the filter that a proof covers, halved with each ring.</summary>
sealed class MintReward : IRewardPolicy
{
    public const int ScaleMax = 256;

    /// <summary>floor(floor(1024 / floor(256 / scale)) * U / 2^ring).</summary>
    /// <param name="scale">1 to 256.</param>
    /// <param name="ring">From 0.</param>
    public static UInt128 UnitsOf(int scale, int ring)
        => ring >= 128 ? 0 : (UInt128)(1024 / (ScaleMax / scale)) * Emission.UnitsPerQuil >> ring;

    public FrameReward Reward(FrameWork work)
        => PreDuskReward.Paid(work, work.PaidStorage.GroupBy(credit => credit.Prover).Select(own => (own.Key,
            UnitsOf(Math.Min(ScaleMax, own.Sum(credit => credit.Shards)), own.Min(credit => credit.Ring)))));
}

/// <summary>Policy of 2.1: by the share of the world that a prover holds, halved with each ring.</summary>
/// <param name="emissionDifficulty">T of the generation formula.</param>
sealed class PomwReward(ulong emissionDifficulty) : IRewardPolicy
{
    const int RingsPaid = 63;
    const uint RingMembers = 8;

    /// <summary>What a whole ring has for a shard: isqrt(floor((s * B)^2 / (4^(r + 1) * W^2 * m))).</summary>
    /// <param name="shardBytes">s.</param>
    /// <param name="ring">r, from 0.</param>
    /// <param name="basis">B.</param>
    /// <param name="worldBytes">W.</param>
    /// <param name="shards">m, those of the app.</param>
    /// <exception cref="DivideByZeroException">There is no world or no shard (error DivisorZero).</exception>
    public static UInt128 OfRing(
        BigInteger shardBytes, int ring, UInt128 basis, BigInteger worldBytes, BigInteger shards)
    {
        if (worldBytes.Sign <= 0 || shards.Sign <= 0)
            throw new DivideByZeroException("DivisorZero: the world state has no bytes or no shards");
        if (ring >= RingsPaid)
            return 0;
        var part = shardBytes * basis;
        return checked((UInt128)IntegerRoot.SquareRoot(
            part * part / ((BigInteger.One << (2 * (ring + 1))) * worldBytes * worldBytes * shards)));
    }

    /// <summary>Each member of a ring has an eighth, whether the ring is full or not.</summary>
    public FrameReward Reward(FrameWork work)
    {
        if (work.WorldStateBytes == 0 || work.Shards == 0)
            return PreDuskReward.Paid(work, []);
        var basis = Emission.Basis(emissionDifficulty, work.WorldStateBytes);
        return PreDuskReward.Paid(work, work.PaidStorage.GroupBy(credit => credit.Prover).Select(own => (
            own.Key, own.Aggregate(UInt128.Zero, (sum, credit) => checked(sum + OfRing(
                credit.Bytes, credit.Ring, basis, work.WorldStateBytes, work.Shards))) / RingMembers)));
    }
}
