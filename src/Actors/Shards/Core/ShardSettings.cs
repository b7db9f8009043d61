using System.Runtime.CompilerServices;
using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The settings and dependencies of /user/shards.</summary>
sealed record ShardSettings
{
    readonly StrongBox<SetMembers?> _currentMembers = new();
    readonly StrongBox<IActorRef?> _stripeReader = new();

    /// <summary>The node's key: author of its batches, signer of entries.</summary>
    public required IOpSigner Signer { get; init; }

    public required IBlobStore Blobs { get; init; }

    /// <summary>The LSM store; null to keep all atoms in memory.</summary>
    public ILsmStore? Shelves { get; init; }

    /// <summary>The memtable budget: bytes of ops that all shards together buffer before a flush. As objects they take
    /// about three times as much.</summary>
    public long MemtableBytes { get; init; } = NodePorts.DefaultFlushBytes;

    /// <summary>The page size with which a snapshot is journalled.</summary>
    public int PastEventBytes { get; init; } = NodePorts.DefaultSnapshotPageBytes;

    /// <summary>Grants the shard leases.</summary>
    public required IShardPlacement Leases { get; init; }

    /// <summary>/user/net.</summary>
    public required IActorRef Net { get; init; }

    /// <summary>Receives signed ShardUpdates as SubmitRequest. If null, this node signs entries but proposes
    /// none.</summary>
    public IActorRef? Chain { get; init; }

    /// <summary>Ed25519 keys of the ring's members, this node among them or not. <see cref="SetMembers"/> changes them
    /// later.</summary>
    public required IReadOnlyList<Bytes32> Members { get; init; }

    /// <summary>The chain that entries are committed to.</summary>
    public Bytes32 Filter { get; init; }

    /// <summary>2^bits shards; a parameter of the genesis.</summary>
    public int ShardBits { get; init; } = 2;

    /// <summary>The number of splits and merges since the genesis; see <see cref="For"/>.</summary>
    public uint Generation { get; private init; }

    public Bytes32 App { get; init; } = Vocabulary.App;

    public ISchemaRules Rules { get; init; } = new OsSchema();

    /// <summary>How long a write, and each of its blocks before it, waits for a majority.</summary>
    public TimeSpan WriteDeadline { get; init; } = Deadlines.Write;

    /// <summary>How long a consistent read tries to hear from a majority.</summary>
    public TimeSpan QuorumDeadline { get; init; } = Deadlines.Replica;

    /// <summary>How long one request to another replica may take.</summary>
    public TimeSpan RequestDeadline { get; init; } = Deadlines.Replica;

    /// <summary>How long a consistent read waits for this node to catch up with a majority.</summary>
    public TimeSpan SyncDeadline { get; init; } = Deadlines.Sync;

    /// <summary>Creates a node's settings, without network and chain.</summary>
    public static ShardSettings Of(
        NodeIdentity identity, Genesis genesis, IBlobStore blobs, IShardPlacement leases) => new()
        {
            Signer = new OpSigner(identity.Seed),
            Blobs = blobs,
            Leases = leases,
            Net = ActorRefs.Nobody,
            Members = genesis.MemberKeys,
            Filter = genesis.Filter,
            ShardBits = genesis.ShardBits,
            App = genesis.App,
        };

    /// <summary>Holds the derived data that grows with the number of objects.</summary>
    internal IndexStore Indexes { get; init; } = IndexStore.InMemory;

    /// <inheritdoc cref="NodePorts.SpareBytes"/>
    internal Func<long?> SpareBytes { get; init; } = static () => null;

    internal Func<(long Free, long Total)> Disk { get; init; } = static () => default;

    /// <summary>The steward's newest report.</summary>
    internal Func<StorageStatusView> StorageStatus { get; init; } = static () => new();

    /// <inheritdoc cref="NodePorts.SnapshotEveryOps"/>
    internal int? SnapshotEveryOps { get; init; }

    internal ScrubSettings Scrub { get; init; } = new();

    internal DiskFaults? DiskFaults { get; init; }

    /// <summary>The lost keys that the operator has replaced so far.</summary>
    internal Func<IReadOnlyList<Bytes32>> ReplacedKeys { get; init; } = static () => [];

    /// <summary>The newest <see cref="SetMembers"/>. An actor that restarts must not fall back to the founders, whose
    /// majority may be this node alone.</summary>
    internal SetMembers CurrentMembers
    {
        get => _currentMembers.Value ?? new SetMembers(Members);
        set => _currentMembers.Value = value;
    }

    /// <summary>Null without holders. It is kept here so that it survives a restart of the blob manager.</summary>
    internal IActorRef? StripeReader
    {
        get => _stripeReader.Value;
        set => _stripeReader.Value = value;
    }

    internal BlobTreeCache Fresh { get; } = new();

    internal BlobOutbox Outbox { get; } = new();

    internal BlobWrites Writes { get; } = new();

    internal SweeperBacklog Unswept { get; } = new();

    /// <summary>The flush threshold of one shard.</summary>
    internal long MemtableBytesMax => MemtableBytes >> Math.Min(ShardBits, 6);

    internal ShardPlacement Placement() => new(App, ShardBits, Generation);

    /// <summary>Adapts the genesis settings to the generation of a shard.</summary>
    internal ShardSettings For(uint shard) => Placement().Around(shard) is { Generation: > 0 } later
        ? this with { ShardBits = later.ShardBits, Generation = later.Generation }
        : this;
}
