using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The reward breakdown of one frame: a line of <c>GET /api/v1/earnings/explain</c>. A reverted frame and its
/// replacement each have a line.</summary>
sealed record FrameAccountView
{
    public ulong Frame { get; init; }

    public Bytes32 Selector { get; init; }

    public Instant Timestamp { get; init; }

    /// <summary><c>accrued</c>, <c>confirmed</c> or <c>reverted</c>.</summary>
    public string State { get; init; } = "";

    /// <summary>Why it was reverted; else null.</summary>
    public string? Reason { get; init; }

    /// <summary>The emission basis B, per 10 s.</summary>
    public UInt128 BasisUnits { get; init; }

    /// <summary>The world state size W used in the formula.</summary>
    public ulong WorldStateBytes { get; init; }

    /// <summary>The slot length; null if it was not stored with the frame.</summary>
    public int? SlotMilliseconds { get; init; }

    /// <summary>The number of prover rings; null if it was not stored with the frame.</summary>
    public int? Rings { get; init; }

    /// <summary>The emission E recorded in the journal.</summary>
    public UInt128 EmissionUnits { get; init; }

    /// <summary>The emission E recomputed from world size, rings and slot length.</summary>
    public UInt128 RuleUnits { get; init; }

    /// <summary>Sum of all scores, Q32.32.</summary>
    public UInt128 ScoreTotal { get; init; }

    public IReadOnlyList<ShareView> Shares { get; init; } = [];

    /// <summary>Challenges without a valid proof.</summary>
    public IReadOnlyList<ProofFaultView> Faults { get; init; } = [];

    /// <summary>What it would have paid by the rules of other releases.</summary>
    public IReadOnlyList<ProfileView> Profiles { get; init; } = [];
}

/// <summary>One prover's part of a frame. The scores are Q32.32.</summary>
sealed record ShareView
{
    public Bytes32 Prover { get; init; }

    /// <summary>Name of the node where it is known, else empty.</summary>
    public string Name { get; init; } = "";

    public UInt128 Storage { get; init; }

    public UInt128 Index { get; init; }

    public UInt128 Network { get; init; }

    public UInt128 Leader { get; init; }

    /// <summary>The score of the validators' seats, once consensus is open.</summary>
    public UInt128 Votes { get; init; }

    /// <summary>The sum of the storage, index, network, leader and vote scores.</summary>
    public UInt128 Score { get; init; }

    /// <summary>floor(score x emission / all scores).</summary>
    public UInt128 FloorUnits { get; init; }

    /// <summary>1 where the prover's remainder was among the largest, else 0.</summary>
    public UInt128 RemainderUnits { get; init; }

    /// <summary>The payment recorded in the journal.</summary>
    public UInt128 Units { get; init; }

    /// <summary>The number of this prover's proofs in the frame.</summary>
    public ulong Proofs { get; init; }

    /// <summary><c>accrued</c>, <c>confirmed</c>, <c>claimed</c> or <c>reverted</c>.</summary>
    public string State { get; init; } = "";
}

/// <param name="Prover">Consensus address.</param>
/// <param name="Name">The node's name; empty if unknown.</param>
/// <param name="ShardId">Address of the shard.</param>
/// <param name="Reason">E.g. <c>NoProof</c>, or why a proof was rejected.</param>
/// <param name="IsRejected">True if this node rejected a proof; false if none arrived.</param>
sealed record ProofFaultView(Bytes32 Prover, string Name, Bytes32 ShardId, string Reason, bool IsRejected);

/// <param name="Name">E.g. <c>v2.1</c>.</param>
/// <param name="Paid">By address; null where the journal does not have what the formula needs.</param>
sealed record ProfileView(string Name, IReadOnlyList<PaidView>? Paid);

sealed record PaidView(Bytes32 Prover, UInt128 Units);
