using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>Computes a frame's rewards. It must be a pure function, so that every node gets the same units.</summary>
interface IRewardPolicy
{
    FrameReward Reward(FrameWork work);
}

/// <summary>A storage proof that a frame includes, with what it is worth.</summary>
/// <param name="Prover">Consensus address.</param>
/// <param name="ShardId">The shard.</param>
/// <param name="Bytes">The size of the challenged shard entry.</param>
/// <param name="Ring">The prover's ring in the shard: rank / 8.</param>
/// <param name="Provers">Active provers of the shard.</param>
readonly record struct AcceptedProof(Bytes32 Prover, Bytes32 ShardId, ulong Bytes, int Ring, int Provers);

/// <summary>The work of one frame, as of its parent's state.</summary>
/// <param name="Leader">Its prover.</param>
/// <param name="Proofs">The proofs that it includes.</param>
/// <param name="WorldStateBytes">Bytes of all shard entries and deals.</param>
/// <param name="Rings">Rings of the filter.</param>
sealed record FrameWork(
    Bytes32 Leader, IReadOnlyList<AcceptedProof> Proofs, ulong WorldStateBytes, int Rings)
{
    /// <summary>Median mesh scores of members, 0 to 255. A missing member has 0.</summary>
    public IReadOnlyDictionary<Bytes32, byte> Mesh { get; init; } = new Dictionary<Bytes32, byte>();

    /// <summary>The number of shards that have an entry.</summary>
    public int Shards { get; init; }

    /// <summary>What the members proved at their latest turns, summed per member. Null at chain level 1, where a frame
    /// pays only for its own proofs.</summary>
    internal IReadOnlyList<StorageCredit>? Credits { get; init; }

    /// <summary>The paid bytes of all deals.</summary>
    internal ulong DealBytes { get; init; }

    /// <summary>Null until consensus opens. From then on, the members' storage and gossip earn nothing.</summary>
    internal SeatWork? Seats { get; init; }

    internal LaunchPhase Launch { get; init; }

    /// <summary>The moving average of what tickets collect in a frame. Null while deals have a share of the emission:
    /// in a founders' launch, and below level 9.</summary>
    internal ulong? CollectedUnits { get; init; }

    /// <summary>The storage that the frame pays for, at any chain level.</summary>
    internal IEnumerable<StorageCredit> PaidStorage => Credits ?? Proofs.Select(StorageCredit.Of);
}

/// <summary>How far a fair launch has come.</summary>
enum LaunchPhase
{
    /// <summary>The genesis asks for none.</summary>
    None,

    /// <summary>The market has not opened, so only the members can earn.</summary>
    Closed,
    Open,
}

/// <summary>The committee that a frame pays.</summary>
/// <param name="ValidatorSeats">Those of its seats that founders do not hold.</param>
sealed record SeatWork(int Seats, int ValidatorSeats, bool IsLedByFounder);

/// <summary>Score and units of one prover in one frame.</summary>
/// <param name="Prover">Consensus address.</param>
/// <param name="StorageScore">Q32.32.</param>
/// <param name="LeaderScore">Q32.32.</param>
/// <param name="StorageBytes">Bytes of the shards that it is paid for.</param>
/// <param name="Proofs">Accepted proofs.</param>
/// <param name="Units">Earned; 8,000,000,000 are one QUIL.</param>
sealed record ProverReward(
    Bytes32 Prover, UInt128 StorageScore, UInt128 LeaderScore, ulong StorageBytes, int Proofs, UInt128 Units)
    : ICanonical<ProverReward>
{
    internal const int BytesExact = 32 + 16 + 16 + 8 + 4 + 16 + 16;

    /// <summary>Q32.32.</summary>
    public UInt128 MeshScore { get; init; }

    public UInt128 Score => StorageScore + LeaderScore + MeshScore;

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Prover);
        writer.U128(StorageScore);
        writer.U128(LeaderScore);
        writer.U64(StorageBytes);
        writer.U32((uint)Proofs);
        writer.U128(Units);
        writer.U128(MeshScore);
    }

    public static ProverReward Read(ref CanonicalReader reader) => new(
        reader.B32(), reader.U128(), reader.U128(), reader.U64(), (int)reader.U32(), reader.U128())
    {
        MeshScore = reader.U128(),
    };
}

/// <summary>What one frame pays: the units of <paramref name="Provers"/> sum to <paramref name="EmissionUnits"/>
/// exactly.</summary>
/// <param name="BasisUnits">B, per 10 s.</param>
/// <param name="WorldStateBytes">W as used.</param>
/// <param name="EmissionDifficulty">T as used.</param>
/// <param name="EmissionUnits">E.</param>
/// <param name="ScoreTotal">Sum of all scores, Q32.32.</param>
/// <param name="Provers">By ascending address; only those with a score.</param>
sealed record FrameReward(
    UInt128 BasisUnits, ulong WorldStateBytes, ulong EmissionDifficulty, UInt128 EmissionUnits, UInt128 ScoreTotal,
    IReadOnlyList<ProverReward> Provers) : ICanonical<FrameReward>
{
    public static FrameReward None { get; } = new(0, 0, 0, 0, 0, []);

    public void Write(CanonicalWriter writer)
    {
        writer.U128(BasisUnits);
        writer.U64(WorldStateBytes);
        writer.U64(EmissionDifficulty);
        writer.U128(EmissionUnits);
        writer.U128(ScoreTotal);
        Canonical.WriteList(writer, Provers);
    }

    public static FrameReward Read(ref CanonicalReader reader) => new(
        reader.U128(), reader.U64(), reader.U64(), reader.U128(), reader.U128(),
        Canonical.ReadList<ProverReward>(ref reader, FrameLimits.PayeesMax, ProverReward.BytesExact));
}
