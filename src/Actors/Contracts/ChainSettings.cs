using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Contracts;

/// <summary>The settings and dependencies of /user/consensus.</summary>
sealed record ChainSettings
{
    public required Genesis Genesis { get; init; }

    /// <summary>Who this node is; it proves and leads when its key is a member's.</summary>
    public required NodeIdentity Identity { get; init; }

    /// <summary>/user/net.</summary>
    public required IActorRef Net { get; init; }

    /// <summary>/user/topics.</summary>
    public required IActorRef Topics { get; init; }

    /// <summary>/user/verifiers: the pool that verifies VDF proofs.</summary>
    public required IActorRef Verifiers { get; init; }

    /// <summary>Makes the prover of one clock.</summary>
    public required Props Prover { get; init; }

    /// <summary>Path of the shard manager, which is created after the chain.</summary>
    public string ShardsPath { get; init; } = "/user/shards";

    /// <summary>Null for a node without the services table.</summary>
    internal string? ServicesPath { get; init; }

    /// <summary>Path of the actor that provides the mesh scores.</summary>
    public string ScoresPath { get; init; } = "/user/scores";

    /// <summary>The maximum reorg depth: this many frames are held with their states.</summary>
    public int ReelFrames { get; init; } = ConsensusLimits.ReelFrames;

    /// <summary>Frames between two snapshots of the chain, and in one event of <see cref="BranchLog"/>: fixed for a
    /// journal.</summary>
    internal int SnapshotFrames { get; init; } = ConsensusLimits.SnapshotFrames;

    /// <summary>Records in one page of a stored state.</summary>
    internal int PageRecords { get; init; } = StatePage.RecordsMax;

    /// <summary>Events between two snapshots of the ledger or the scores. Events replay quickly, while a snapshot with
    /// its history is slow to write.</summary>
    internal int SnapshotEvents => 8 * SnapshotFrames;

    /// <summary>How many old frames stay in the journal.</summary>
    public KeepRule Keep { get; init; } = KeepRule.All;

    /// <summary>How frames are signed and checked.</summary>
    public SignatureScheme Signatures { get; init; } = SignatureScheme.Ed25519;

    /// <summary>A source of unpredictable bytes, for sampling VDF proofs during a long sync.</summary>
    public required Func<int, byte[]> RandomBytes { get; init; }

    /// <summary>The network's shared key. This node sponsors the admission of any node that proves it has the
    /// key.</summary>
    [Secret]
    public ReadOnlyMemory<byte> ClusterKey { get; init; }

    /// <summary>The cluster key, its successors, and the nodes that are excluded from them.</summary>
    internal NodeKeyRing Keys { get => field ??= NodeKeyRing.Of(ClusterKey); init; }

    /// <summary>The highest level that all machines of this node support.</summary>
    internal Func<int> SupportedLevel { get; init; } = static () => ChainLevel.Highest;

    /// <summary>The unexpired checkpoint of a validator's light client; null at a member.</summary>
    internal Func<TrustedCheckpoint?> Trusted { get; init; } = static () => null;

    /// <summary>The members that the node has stored outside its journal; null if it has none.</summary>
    internal Func<MemberDirectory?> Directory { get; init; } = static () => null;

    /// <summary>Whether the node follows a <see cref="FramePace"/>.</summary>
    internal bool SlowsWhenIdle { get; init; }

    /// <summary>What frames pay.</summary>
    public required IRewardPolicy Rewards { get; init; }
}
