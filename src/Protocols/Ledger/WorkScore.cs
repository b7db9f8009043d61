using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>The work score of a frame, Q32.32: wS * sum_s floor(bytes_s * c_s / 2^(20+ring)) + wN * floor(q * 2^32 /
/// 255) + (leader ? wL * 2^32 : 0) with c_s = clamp(8 * 2^32 / max(1, provers_s), 2^32, 8 * 2^32) and q the median mesh
/// score. Only proved storage counts, and a member that has none and does not lead gets no mesh term.</summary>
static class WorkScore
{
    /// <summary>wS: per MiB proved.</summary>
    public const uint StorageWeight = 4;

    /// <summary>wN: for the best mesh score.</summary>
    public const uint MeshWeight = 8;

    /// <summary>wL: of the frame's leader.</summary>
    public const uint LeaderWeight = 16;

    static readonly UInt128 One = (UInt128)1 << 32;

    /// <summary>c_s, Q32.32: scarce shards count up to eight times.</summary>
    public static UInt128 Scarcity(int provers)
        => UInt128.Clamp(8 * One / (UInt128)Math.Max(1, provers), One, 8 * One);

    /// <summary>wS * floor(bytes * c / 2^(20+ring)), one shard.</summary>
    public static UInt128 Storage(in AcceptedProof proof) => Storage(StorageCredit.Of(proof));

    static UInt128 Storage(StorageCredit credit)
        => StorageWeight * (checked(credit.Bytes * Scarcity(credit.Provers)) >> Math.Min(127, 20 + credit.Ring));

    /// <summary>wN * floor(q * 2^32 / 255).</summary>
    public static UInt128 Mesh(byte median) => MeshWeight * (median * One / byte.MaxValue);

    /// <summary>By ascending address, without units; only provers with a score.</summary>
    internal static IReadOnlyList<ProverReward> Of(FrameWork work)
    {
        var provers = new SortedDictionary<Bytes32, ProverReward>();
        foreach (var credit in work.PaidStorage)
        {
            var so = provers.GetValueOrDefault(credit.Prover) ?? new ProverReward(credit.Prover, 0, 0, 0, 0, 0);
            provers[credit.Prover] = so with
            {
                StorageScore = checked(so.StorageScore + Storage(credit)),
                StorageBytes = checked(so.StorageBytes + credit.Bytes),
            };
        }
        var leader = provers.GetValueOrDefault(work.Leader) ?? new ProverReward(work.Leader, 0, 0, 0, 0, 0);
        provers[work.Leader] = leader with { LeaderScore = LeaderWeight * One };
        return [.. provers.Values.Select(prover => prover with
        {
            Proofs = work.Proofs.Count(proof => proof.Prover == prover.Prover),
            MeshScore = Mesh(work.Mesh.GetValueOrDefault(prover.Prover)),
        }).Where(prover => prover.Score > 0)];
    }
}
