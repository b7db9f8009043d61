using QuilActors.Actors;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Vdf;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The settings of a simulated network of full nodes (<see cref="HouseNetwork"/>).</summary>
public sealed record HouseSettings
{
    /// <summary>The default profile: 30 s slots (three times the mainnet's) and simulated VDF proofs.</summary>
    internal static ConsensusProfile Profile { get; } = ConsensusProfile.Devnet with
    {
        Name = "sim",
        VdfProfile = VdfProfile.Test256.Name,
        VdfOutputBytes = VdfProfile.Test256.ProofBytes,
        MasterDifficulty = 1_000,
        DataDifficulty = 4_500,
        PulseMilliseconds = 30_000,
        SlotMilliseconds = 30_000,
        MinSpacingMilliseconds = 30_000,
        IndexSteps = 4,
    };

    /// <summary>The same profile with real VDF proofs, at a difficulty low enough for tests.</summary>
    internal static ConsensusProfile RealProfile { get; } = Profile with
    {
        Name = "sim-real",
        MasterDifficulty = 48,
        DataDifficulty = 32,
    };

    /// <summary>The settings of <c>quil up</c>: one-second slots, and frames proved in a fifth of a second.</summary>
    public static HouseSettings Devnet { get; } = new()
    {
        Chain = ConsensusProfile.Devnet with { IndexSteps = 4 },
        SquaringTime = TimeSpan.FromMicroseconds(25),
        CheckSquarings = 400,
        Heartbeat = TimeSpan.FromSeconds(1),
    };

    /// <summary>A devnet that prunes its chain and compacts its table after a minute instead of days.</summary>
    internal static HouseSettings FastAging { get; } = Devnet with
    {
        Chain = Devnet.Chain with { IdleFramesMax = 120, ConfirmFramesMax = 240 },
        ReelFrames = 16,
        SnapshotFrames = 8,
        Keep = new KeepRule(Frames: 24),
        TableSlackBytes = 32 << 10,
    };

    /// <summary>Constants of the chain.</summary>
    internal ConsensusProfile Chain { get; init; } = Profile;

    /// <summary>Whether signatures and VDF proofs are real or simulated.</summary>
    public CryptoMode Crypto { get; init; }

    /// <summary>Virtual time per VDF squaring.</summary>
    public TimeSpan SquaringTime { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The time to verify a VDF proof, in squarings.</summary>
    public int CheckSquarings { get; init; }

    /// <summary>Peers each node dials; it has about twice as many.</summary>
    public int Dials { get; init; } = 2;

    /// <summary>Gossip mesh degrees that include all of the few peers, so heartbeats do not search for more.</summary>
    internal RouterSettings Mesh { get; init; } = new() { D = 4, Dlo = 2, Dhi = 12, Dout = 0, Dscore = 2 };

    /// <summary>How many of the last nodes start as non-members.</summary>
    public int Newcomers { get; init; }

    /// <summary>Whether nodes have identities, sessions, groups and a chat.</summary>
    public bool Talks { get; init; }

    /// <summary>Whether nodes have queues, keys and the other services.</summary>
    internal bool HasServices { get; init; }

    /// <summary>Null for nodes without an audit log.</summary>
    internal AuditSettings? Audit { get; init; }

    /// <summary>Null for nodes that report no incidents.</summary>
    internal Func<SimNode, IAlertPorts>? Alerts { get; init; }

    /// <summary>Whether nodes call each other by name, and not by address.</summary>
    internal bool KnowsNames { get; init; }

    /// <summary>Null for nodes that keep logs only in memory.</summary>
    internal LogRetention? Logs { get; init; }

    internal ILogCollector? LogCollector { get; init; }

    /// <summary>The code of apps, which need <see cref="HasServices"/>; null for nodes that run none.</summary>
    internal SimApps? Apps { get; init; }

    /// <summary>The commands of builds, which need <see cref="Apps"/>; null for nodes without a builder.</summary>
    internal SimBuilds? Builds { get; init; }

    /// <summary>Null for nodes that do not follow shared settings.</summary>
    internal SimSettings? SharedSettings { get; init; }

    /// <summary>Bytes of operations after which the shards flush to LSM files; null keeps all in memory.</summary>
    internal long? FlushBytes { get; init; }

    /// <summary>The level of the genesis; by default that of a new network.</summary>
    internal int Level { get; init; } = ChainLevel.Highest;

    /// <summary>The highest level for which a node votes.</summary>
    internal Func<SimNode, int> SupportedLevel { get; init; } = static _ => ChainLevel.Highest;

    /// <summary>Holders that start with the network. The members do not know them until they are added.</summary>
    internal int Holders { get; init; }

    /// <summary>Lets a member hold pieces too.</summary>
    internal Func<SimNode, HolderPorts?>? OwnPieces { get; init; }

    internal StorageTuning Storage { get; init; } = StorageTuning.Devnet;

    /// <summary>Gives a node the files with which it invites and removes servers.</summary>
    internal Func<SimNode, ISharedFiles>? SharedFiles { get; init; }

    internal ScrubSettings Scrub { get; init; } = new();

    /// <summary>2^bits shards.</summary>
    public int ShardBits { get; init; }

    /// <summary>How much chain history nodes retain.</summary>
    internal KeepRule Keep { get; init; } = KeepRule.All;

    internal int ReelFrames { get; init; } = ConsensusLimits.ReelFrames;

    internal int SnapshotFrames { get; init; } = ConsensusLimits.SnapshotFrames;

    internal bool SlowsWhenIdle { get; init; }

    internal int TableSlackBytes { get; init; } = TableLog.DefaultSlackBytes;

    /// <summary>Null for nodes without a mix. With one, each node dials all others.</summary>
    internal MixSettings? Mix { get; init; }

    /// <summary>The gossip router's heartbeat interval.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The sampling interval for the admin API; long, because simulations do not read it.</summary>
    public TimeSpan AdminTurn { get; init; } = TimeSpan.FromMinutes(10);
}
