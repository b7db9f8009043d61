using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors;

/// <summary>A node's injected dependencies. The host supplies real ones and a simulation fakes, under the same actor
/// tree. The journal, snapshots, clock and randomness come from the actor system.</summary>
sealed record NodePorts
{
    internal const long DefaultFlushBytes = 12 << 20;
    internal const int DefaultSnapshotPageBytes = 256 << 10;

    public required NodeIdentity Identity { get; init; }

    public required Genesis Genesis { get; init; }

    public required ITransport Transport { get; init; }

    public required IBlobStore Blobs { get; init; }

    /// <summary>Storage for the LSM's sorted runs; if null, shards keep all atoms in memory.</summary>
    public ILsmStore? Shelves { get; init; }

    /// <summary>Holds the derived data that grows with the number of objects.</summary>
    internal IndexStore Indexes { get; init; } = IndexStore.InMemory;

    /// <summary>Bytes of operations that the shards buffer before they flush them to <see cref="Shelves"/>. The
    /// service table keeps as much of the queues in memory.</summary>
    internal long FlushBytes { get; init; } = DefaultFlushBytes;

    internal int SnapshotPageBytes { get; init; } = DefaultSnapshotPageBytes;

    /// <summary>Makes a shard take a snapshot after this many ops even if it saves no space, as short simulations
    /// need.</summary>
    internal int? SnapshotEveryOps { get; init; }

    /// <inheritdoc cref="TableLog.SlackBytes"/>
    internal int TableSlackBytes { get; init; } = TableLog.DefaultSlackBytes;

    /// <summary>Null: only peers can tell the node that its data is missing or rolled back.</summary>
    internal IStateMarkerStore? StateMarker { get; init; }

    /// <summary>The highest level that all machines of this node support.</summary>
    internal Func<int> SupportedLevel { get; init; } = static () => ChainLevel.Highest;

    /// <summary>Durably makes programs below a level refuse this node's journal.</summary>
    internal Func<int, Task> RequireLevel { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Who may run which shard; its leases guard the journal's writes.</summary>
    public required IShardPlacement Leases { get; init; }

    /// <summary>The 32-byte secret that all nodes share, which encrypts object keys.</summary>
    public required ReadOnlyMemory<byte> ClusterKey { get; init; }

    /// <summary>The cluster key, its successors, and the nodes that are excluded from them.</summary>
    internal NodeKeyRing Keys { get => field ??= NodeKeyRing.Of(ClusterKey); init; }

    /// <summary>How long the blocks of a deleted or overwritten object are kept for reads in progress.</summary>
    public TimeSpan GarbageGrace { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Null for a member that cannot hold pieces.</summary>
    internal HolderPorts? Holder { get; init; }

    /// <summary>Null for the defaults of the genesis profile.</summary>
    internal StorageTuning? Storage { get; init; }

    /// <summary>Verifies the answers of the market with this genesis.</summary>
    internal Func<Genesis, MarketChecker> MarketCheck { get; init; } = MarketChecker.Real;

    /// <summary>The content of the root access key's file, which recovery points include.</summary>
    internal Func<ReadOnlyMemory<byte>> RootAccessKey { get; init; } = static () => default;

    /// <summary>The fingerprint of the root key, with which temporary credentials end.</summary>
    internal Func<uint> RootKeyFingerprint { get; init; } = static () => 0;

    /// <summary>Updates the node's key files after a rotation, and returns why it could not.</summary>
    internal Func<string?> RefreshCredentials { get; init; } = static () => null;

    /// <summary>Opens the target of scheduled backups. The token ends its requests.</summary>
    internal Func<BackupTarget, CancellationToken, IBackupStore> OpenBackups { get; init; }
        = static (_, _) => throw new BackupStoreException("this node's host has no access to backup targets");

    internal ScrubSettings Scrub { get; init; } = new();

    /// <inheritdoc cref="Shards.ShardSettings.ReplacedKeys"/>
    internal Func<IReadOnlyList<Bytes32>> ReplacedKeys { get; init; } = static () => [];

    /// <summary>Null for a node that neither invites nor removes servers.</summary>
    internal ISharedFiles? SharedFiles { get; init; }

    public FilesQuota Quota { get; init; } = new();

    /// <summary>Null for a node without an audit log.</summary>
    internal AuditSettings? Audit { get; init; }

    /// <summary>Null for a node that neither reports incidents nor updates DNS.</summary>
    internal IAlertPorts? Alerts { get; init; }

    /// <summary>Null for a node that keeps logs only in memory.</summary>
    internal LogRetention? Logs { get; init; }

    internal ILogCollector? LogCollector { get; init; }

    internal QueueQuotas QueueQuotas { get; init; } = QueueQuotas.Default;

    /// <summary>The free space of the data folder's disk beyond its reserve; null if there is no disk.</summary>
    internal Func<long?> SpareBytes { get; init; } = static () => null;

    /// <summary>How much chain history the journal retains.</summary>
    public KeepRule Keep { get; init; } = KeepRule.All;

    /// <inheritdoc cref="ChainSettings.ReelFrames"/>
    internal int ReelFrames { get; init; } = ConsensusLimits.ReelFrames;

    /// <inheritdoc cref="ChainSettings.SnapshotFrames"/>
    internal int SnapshotFrames { get; init; } = ConsensusLimits.SnapshotFrames;

    /// <inheritdoc cref="ChainSettings.SlowsWhenIdle"/>
    internal bool SlowsWhenIdle { get; init; }

    /// <summary>Returns the given number of cryptographically secure random bytes.</summary>
    public required Func<int, byte[]> RandomBytes { get; init; }

    /// <summary>Creates a clock's prover, which uses the messages of <see cref="VdfProverActor"/>.</summary>
    public required Props VdfProver { get; init; }

    /// <summary>Creates /user/verifiers, which uses the messages of <see cref="VdfVerifierPool"/>.</summary>
    public required Props VdfVerifiers { get; init; }

    /// <summary>Stores the secrets of private messaging; null disables it.</summary>
    public Vault? Vault { get; init; }

    public CommsSettings Comms { get; init; } = new();

    /// <summary>Whether it has queues, keys and the other services beside files.</summary>
    public bool HasServices { get; init; } = true;

    /// <summary>Null for a node that does not run apps.</summary>
    internal AppPorts? Apps { get; init; }

    public required AdminSettings Admin { get; init; }

    /// <summary>What the admin API reads; written by /user/admin.</summary>
    public required AdminFeed Feed { get; init; }

    /// <summary>How frames, gossip and records of addresses are signed and checked.</summary>
    public SignatureScheme Signatures { get; init; } = SignatureScheme.Ed25519;

    /// <summary>Null for a node without /user/mix.</summary>
    public MixSettings? Mix { get; init; }

    public NetSettings Net { get; init; } = new();

    public TopicsSettings Topics { get; init; } = new() { Verifiers = 1 };
}
