using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Os;

/// <summary>What /user/os/files is built from.</summary>
public sealed record FilesSettings
{
    /// <summary>/user/shards.</summary>
    public required IActorRef Shards { get; init; }

    /// <summary>Of the same application and bits as the shards.</summary>
    public required ShardPlacement Placement { get; init; }

    /// <summary>Takes calls to the queues for the events of buckets; null for the parent.</summary>
    public IActorRef? Services { get; init; }

    /// <summary>The node's key: it tidies up after its own uploads.</summary>
    public Bytes32 Author { get; init; }

    /// <summary>All nodes that hold the shards.</summary>
    public IReadOnlyList<Bytes32> Members { get; init; } = [];

    /// <summary>How long the blocks of a deleted or overwritten object stay for those who read it.</summary>
    public TimeSpan GarbageGrace { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>When the chain began, and how long a frame takes: the age of an answer is told in frames.</summary>
    public (Instant Begun, TimeSpan Slot) Frames { get; init; } = (default, TimeSpan.FromSeconds(1));

    public FilesQuota Quota { get; init; } = new();

    /// <summary>32 secret bytes, the same at every node: object keys are sealed under it.</summary>
    [Secret]
    public required ReadOnlyMemory<byte> ClusterKey { get; init; }

    /// <summary>So many bytes fit for keys.</summary>
    public required Func<int, byte[]> RandomBytes { get; init; }

    /// <summary>An upload (or an attempt at a part) that nothing is heard of for so long is dropped: no block, and no
    /// <see cref="KeepUpload"/>.</summary>
    public TimeSpan UploadIdle { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Multipart uploads without a new part for so long are given up.</summary>
    public TimeSpan MultipartIdle { get; init; } = TimeSpan.FromDays(7);
}
