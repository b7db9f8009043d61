using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>The settings and dependencies of /user/os/files.</summary>
sealed record FilesSettings
{
    /// <summary>/user/shards.</summary>
    public required IActorRef Shards { get; init; }

    /// <summary>Must have the same application and shard bits as the shards.</summary>
    public required ShardPlacement Placement { get; init; }

    /// <summary>The actor that gets the queue calls for bucket events; null for the parent.</summary>
    public IActorRef? Services { get; init; }

    /// <summary>This node's key. Each node collects the garbage of its own uploads.</summary>
    public Bytes32 Author { get; init; }

    /// <summary>All nodes that hold the shards.</summary>
    public IReadOnlyList<Bytes32> Members { get; init; } = [];

    /// <summary>Replaces <see cref="Members"/> on a network whose members change.</summary>
    internal Func<IReadOnlyList<Bytes32>>? ReadMembers { get; init; }

    internal IReadOnlyList<Bytes32> CurrentMembers() => ReadMembers?.Invoke() ?? Members;

    /// <summary>How long the blocks of a deleted or overwritten object are kept for reads in progress.</summary>
    public TimeSpan GarbageGrace { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The chain's start and frame duration, since staleness is reported in frames.</summary>
    public (Instant Begun, TimeSpan Slot) Frames { get; init; } = (default, TimeSpan.FromSeconds(1));

    /// <summary>Holds the derived data that grows with the number of objects.</summary>
    internal IndexStore Indexes { get; init; } = IndexStore.InMemory;

    public FilesQuota Quota { get; init; } = new();

    internal UploadRoom? Room { get; init; }

    /// <summary>Takes the relays of private spaces, for the health and the metrics.</summary>
    internal Action<IReadOnlyList<RelayView>> ReportRelays { get; init; } = static _ => { };

    /// <summary>Whether the steward has reported stripes with too few reachable pieces.</summary>
    internal Func<bool> HasUnreadableStripes { get; init; } = static () => false;

    /// <summary>32 secret bytes, the same on every node, that encrypt the object keys.</summary>
    [Secret]
    public required ReadOnlyMemory<byte> ClusterKey { get; init; }

    /// <summary>The cluster key, its successors, and the nodes that are excluded from them.</summary>
    internal NodeKeyRing Keys { get => field ??= NodeKeyRing.Of(ClusterKey); init; }

    /// <summary>Returns cryptographically secure random bytes.</summary>
    public required Func<int, byte[]> RandomBytes { get; init; }

    /// <summary>An upload or part attempt is dropped after this long without a block or a
    /// <see cref="KeepUpload"/>.</summary>
    public TimeSpan UploadIdle { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>A multipart upload is aborted after this long without a new part.</summary>
    public TimeSpan MultipartIdle { get; init; } = TimeSpan.FromDays(7);
}
