using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>Identifies a set of active members. Replicas form a quorum only with replicas in the same view, so a node
/// whose chain is behind cannot read or write with the majority of an outdated set.</summary>
static class QuorumView
{
    public static ulong Of(IEnumerable<Bytes32> members) => BinaryPrimitives.ReadUInt64BigEndian(
        Hashes.Sha256([.. members.Order().SelectMany(static member => member.ToArray())]).ToArray());

    /// <summary>How many nodes are in only one of the two sets.</summary>
    public static int Distance(IReadOnlyList<Bytes32> one, IReadOnlyList<Bytes32> other)
        => ReferenceEquals(one, other) ? 0 : one.Except(other).Count() + other.Except(one).Count();

    /// <summary>The distance to assume for a replica that does not know the members of its last read: every node but an
    /// active founder may have come or gone since.</summary>
    public static int DistanceMax(
        IReadOnlyList<Bytes32> founders, IReadOnlyList<Bytes32> active, IEnumerable<Bytes32> inactive)
        => founders.Union(active).Union(inactive).Count() - founders.Intersect(active).Count();
}

/// <summary>Answer: <see cref="ReplicaState"/>. A replica that serves another generation of shards refuses.</summary>
sealed record GetReplicaState(uint Generation) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(20);
        writer.U32(Generation);
    }
}

/// <param name="View">See <see cref="QuorumView"/>.</param>
/// <param name="IsTrusted">The replica is not a learner.</param>
/// <param name="IsCurrent">Its last quorum read was at most one membership change ago.</param>
/// <param name="Shards">In the order of their numbers.</param>
sealed record ReplicaState(ulong View, bool IsTrusted, bool IsCurrent, IReadOnlyList<LogTips> Shards) : HgReply
{
    /// <summary>It has every batch of these logs.</summary>
    public bool Covers(ReplicaState other) => Matches(other)
        && Shards.Zip(other.Shards).All(static pair => pair.First.Versions.Covers(pair.Second.Versions));

    /// <summary>Both have the same view and shards, and show no forked log.</summary>
    public bool Matches(ReplicaState other) => View == other.View && Shards.Count == other.Shards.Count
        && !Shards.Zip(other.Shards).Any(static pair => pair.First.Contradicts(pair.Second));

    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(20);
        writer.U64(View);
        writer.Flag(IsTrusted);
        writer.Flag(IsCurrent);
        writer.Count(Shards.Count);
        foreach (var shard in Shards)
            shard.Write(writer);
    }

    internal static ReplicaState Read(ref CanonicalReader reader) => new(
        reader.U64(), reader.Flag(), reader.Flag(), reader.List(ReplicationLimits.ShardsMax, 4, LogTips.Read));
}

/// <summary>An append that a replica in another <see cref="QuorumView"/> refuses.</summary>
sealed record FencedAppend(ulong View, AppendBatches Append) : HgRequest
{
    public const int BlobsMax = 1024, BlobBytesMax = 32 << 10;

    /// <summary>Small blobs that the batches name, for the same commit.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Blobs { get; init; } = [];

    /// <summary>Whether it is part of a backlog for which no write waits. Null if the sender does not say.</summary>
    public bool? IsCatchUp { get; init; }

    private protected override int BytesEstimate
        => 32 + Append.Batches.Concat(Blobs).Sum(static bytes => sizeof(uint) + bytes.Length);

    public static FencedAppend Read(ref CanonicalReader reader)
        => new(reader.U64(), new AppendBatches(reader.U32(), Pages.Read(ref reader)));

    public static FencedAppend? ReadWithBlobs(ref CanonicalReader reader, bool isMarked = false)
    {
        var append = Read(ref reader) with { IsCatchUp = isMarked ? reader.Flag() : null };
        var blobs = reader.List<ReadOnlyMemory<byte>>(BlobsMax, 4, static (ref r) => r.Bytes(BlobBytesMax).ToArray());
        return (blobs.Length == 0 && !isMarked) || blobs.Any(static blob => blob.IsEmpty) ? null
            : append with { Blobs = blobs };
    }

    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(IsCatchUp is not null ? (byte)42 : Blobs.Count == 0 ? (byte)21 : (byte)41);
        writer.U64(View);
        writer.U32(Append.Shard);
        Pages.Write(ref writer, Append.Batches);
        if (IsCatchUp is { } isCatchUp)
            writer.Flag(isCatchUp);
        if (Blobs.Count > 0 || IsCatchUp is not null)
            Pages.Write(ref writer, Blobs);
    }
}

/// <summary>Answer: <see cref="LogRange"/>.</summary>
sealed record GetLogRange(uint Shard) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(22);
        writer.U32(Shard);
    }
}

/// <summary>See <see cref="ShardReplica.Compacted"/> and <see cref="ShardReplica.Versions"/>.</summary>
sealed record LogRange(VersionVector Compacted, VersionVector Versions) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(22);
        Compacted.Write(ref writer);
        Versions.Write(ref writer);
    }
}

/// <summary>Answer: <see cref="BlockBacklog"/>.</summary>
sealed record GetBlockBacklog : HgRequest
{
    internal override void Write(ref CanonicalWriter writer) => writer.U8(23);
}

/// <param name="Blocks">Named by the replica's batches, and still to be copied from a member or the asker.</param>
sealed record BlockBacklog(uint Blocks) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(23);
        writer.U32(Blocks);
    }
}

/// <summary>From a member that lags: a read of the object store, which that encodes.
/// Answer: <see cref="ReadAnswer"/>.</summary>
sealed record ForwardRead(ReadOnlyMemory<byte> Read) : HgRequest
{
    public const int BytesMax = 64 << 10;

    /// <summary>Whether it reads a block. Only the sender knows.</summary>
    public bool IsForBlock { get; init; }

    internal override bool MovesBlocks => IsForBlock;

    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(24);
        writer.Bytes(Read.Span);
    }
}

sealed record ReadAnswer(ReadOnlyMemory<byte> Answer) : HgReply
{
    private protected override int BytesEstimate => 8 + Answer.Length;

    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(24);
        writer.Bytes(Answer.Span);
    }
}
