using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Consensus;

/// <summary>The constants that all nodes of a network share. Genesis names the profile; no setting changes one.
/// </summary>
sealed record ConsensusProfile
{
    public required string Name { get; init; }

    /// <summary>Name of the VDF profile, e.g. "devnet-512".</summary>
    public required string VdfProfile { get; init; }

    /// <summary>Bytes of a VDF output y || pi.</summary>
    public required int VdfOutputBytes { get; init; }

    /// <summary>Squarings of a pulse of the master clock.</summary>
    public required uint MasterDifficulty { get; init; }

    /// <summary>Squarings of a data frame; the initial value if the difficulty is adjusted.</summary>
    public required uint DataDifficulty { get; init; }

    /// <summary>The maximum difficulty if <see cref="Asert"/> adjusts it; null if the difficulty is fixed.</summary>
    public uint? AdjustedDifficultyMax { get; init; }

    public required int PulseMilliseconds { get; init; }

    /// <summary>How long before a pulse is due its proof starts.</summary>
    public int PulseLeadMilliseconds { get; init; }

    /// <summary>How long a leader waits for answers to its parent's challenge. Needed if a VDF proof takes longer than
    /// the minimum spacing, because the leader's turn is then already open when the parent arrives.</summary>
    public int CollectMilliseconds { get; init; }

    public required int SlotMilliseconds { get; init; }

    /// <summary>How far a frame's timestamp may be ahead of the validating node's clock.</summary>
    public TimeSpan TimestampAheadMax => TimeSpan.FromMilliseconds(SlotMilliseconds) / 2;

    /// <summary>The time from a frame's timestamp until rank 0 may lead.</summary>
    public required int MinSpacingMilliseconds { get; init; }

    /// <summary>E: frames per checkpoint.</summary>
    public required int CheckpointFrames { get; init; }

    /// <summary>Frames per epoch of mesh reports.</summary>
    public required uint MeshEpochFrames { get; init; }

    /// <summary>Connected peers that a node needs to lead, capped at half of the other members.</summary>
    public required int PeersToLeadMin { get; init; }

    /// <summary>k: chunks opened by a storage proof. From chain level 2 on, a byte budget lowers it.</summary>
    public required int StorageSteps { get; init; }

    /// <summary>Index entries that a storage proof opens in addition to chunks. Set in the genesis file, since older
    /// networks open none.</summary>
    public int IndexSteps { get; init; }

    /// <summary>The interval, in frames, at which a shard is challenged at chain level 1.</summary>
    public ulong ChallengeFrames { get; init; } = 1;

    /// <summary>D_o: pulses between the one a frame names and the one that orders its requests.</summary>
    public required ulong OrderDelayPulses { get; init; }

    /// <summary>T of the emission formula.</summary>
    public required ulong EmissionDifficulty { get; init; }

    /// <summary>Minimum frames between a join or leave and its confirmation, so that all members learn of it.</summary>
    public ulong ConfirmFramesMin { get; init; } = 8;

    /// <summary>Maximum frames until that confirmation. A new member must copy the data within this time.</summary>
    public ulong ConfirmFramesMax { get; init; } = 3_600;

    /// <summary>A member that is paused or silent for more frames is evicted until it rejoins.</summary>
    public ulong IdleFramesMax { get; init; } = 360;

    /// <summary>How long (seven days) an identity can veto a successor that was named without its signature.</summary>
    public ulong TimelockFrames { get; init; } = 604_800;

    /// <summary>Whether requests must burn <see cref="Fees"/>.</summary>
    public bool ChargesFees { get; init; }

    /// <summary>Whether the VDF's discriminants are large enough for an untrusted network.</summary>
    public bool Secure { get; init; }

    internal MarketTerms Market { get; init; } = MarketTerms.Devnet;

    internal ValidatorTerms Validators { get; init; } = ValidatorTerms.Devnet;

    internal SeedTerms Seeds { get; init; } = SeedTerms.Devnet;

    /// <summary>Whether anybody can earn by tickets, and the founders get little. Set in the genesis file.</summary>
    internal bool IsFairLaunch { get; init; }

    internal TicketTerms Tickets { get; init; } = TicketTerms.Devnet;

    /// <summary>3 to 7 nodes on one machine, slots of one second.</summary>
    public static ConsensusProfile Devnet { get; } = new()
    {
        Name = "devnet",
        VdfProfile = "devnet-512",
        VdfOutputBytes = 132,
        MasterDifficulty = 16_384,
        DataDifficulty = 8_192,
        PulseMilliseconds = 1_000,
        SlotMilliseconds = 1_000,
        MinSpacingMilliseconds = 1_000,
        CheckpointFrames = 8,
        MeshEpochFrames = 16,
        PeersToLeadMin = 1,
        StorageSteps = 64,
        // Two, not mainnet's four: what was stored is challenged and paid within five frames.
        OrderDelayPulses = 2,
        EmissionDifficulty = 160_000,
    };

    /// <summary>A machine for each node, slots of ten seconds, fees.</summary>
    public static ConsensusProfile Mainnet { get; } = new()
    {
        Name = "mainnet",
        VdfProfile = "quilactors-2048",
        VdfOutputBytes = 516,
        MasterDifficulty = 1_150_000,
        DataDifficulty = 1_150_000,
        AdjustedDifficultyMax = 10_000_000,
        PulseMilliseconds = 10_000,
        PulseLeadMilliseconds = 9_000,
        SlotMilliseconds = 10_000,
        MinSpacingMilliseconds = 5_000,
        CollectMilliseconds = 2_000,
        CheckpointFrames = 8,
        MeshEpochFrames = 64,
        PeersToLeadMin = 3,
        StorageSteps = 512,
        ChallengeFrames = 16,
        OrderDelayPulses = 4,
        // All permitted frame difficulties belong to the same emission generation as this one.
        EmissionDifficulty = 1_150_000,
        ConfirmFramesMin = 360,
        ConfirmFramesMax = 720,
        TimelockFrames = 60_480,
        Market = MarketTerms.Mainnet,
        Validators = ValidatorTerms.Mainnet,
        Seeds = SeedTerms.Mainnet,
        Tickets = TicketTerms.Mainnet,
        ChargesFees = true,
        Secure = true,
    };

    /// <summary>The profiles that a genesis file may name.</summary>
    public static IReadOnlyList<ConsensusProfile> All { get; } = [Devnet, Mainnet];

    public Fees FeesAt(ChainState state) => ChargesFees ? FeesAt(state.WorldStateBytes, state.Level) : default;

    internal Fees FeesAt(ulong worldStateBytes, int level) => ChargesFees
        ? new Fees(EmissionDifficulty, worldStateBytes) { CountsCoins = level >= ChainLevel.Integrity } : default;

    internal ConsensusProfile WithVdf(Vdf.VdfProfile vdf, uint pulseSquarings, uint frameSquarings) => this with
    {
        VdfProfile = vdf.Name,
        VdfOutputBytes = vdf.ProofBytes,
        MasterDifficulty = pulseSquarings,
        DataDifficulty = frameSquarings,
    };
}

/// <summary>Limits on the chain data that a node holds in memory.</summary>
static class ConsensusLimits
{
    /// <summary>The maximum reorg depth: this many frames are held with their executed states.</summary>
    public const int ReelFrames = 1_024;

    /// <summary>The snapshot interval, in frames.</summary>
    public const int SnapshotFrames = 128;

    /// <summary>Frames whose parent is not known yet.</summary>
    public const int OrphansMax = 10_000;

    public const long OrphanBytesMax = 64L * 1024 * 1024;

    /// <summary>An orphan is kept only within this distance of the head.</summary>
    public const ulong OrphanHorizonFrames = 360;

    /// <summary>Frames that a shard update may be older than the frame that includes it.</summary>
    public const ulong ShardUpdateAgeFrames = 360;

    /// <summary>For this many slots after its timestamp, a frame is accepted only with its proof bodies.</summary>
    public const int WorkSlots = 8;

    /// <summary>Members per ring.</summary>
    public const int RingMembers = 8;

    /// <summary>|A|: members whose activity counts in the fork choice.</summary>
    public const int ActivityMembersMax = 128;

    public const int RequestPoolMax = 50_000;

    public const long RequestPoolBytesMax = 64L * 1024 * 1024;

    /// <summary>How many pulses beyond the newest one are buffered.</summary>
    public const ulong MasterAheadMax = 128;

    /// <summary>Members of the filter: as many as one frame can pay.</summary>
    public const int MembersMax = FrameLimits.RewardedMax;

    /// <summary>2^8 shards at most, since every member of a devnet joins every shard.</summary>
    public const int ShardBitsMax = 8;
}
