using System.Buffers;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>A reply of the replication protocol. Canonical form: type u8, then the fields in order.</summary>
abstract record HgReply
{
    private protected HgReply()
    {
    }

    public byte[] ToArray() => Encode().ToArray();

    /// <summary>Encodes the reply without a final copy, since it may contain a blob.</summary>
    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(BytesEstimate);
        var writer = new CanonicalWriter(output);
        Write(ref writer);
        return output.WrittenMemory;
    }

    private protected virtual int BytesEstimate => 256;

    /// <summary>Reads a reply from exactly these bytes; whatever does not re-encode to them is refused. A blob is a
    /// slice of them.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, out HgReply? reply)
    {
        var reader = new CanonicalReader(bytes.Span);
        HgReply? read = reader.U8() switch
        {
            1 => new Appended(reader.U64()),
            2 => new MissingBlobs(ReadHashes(ref reader)),
            3 => VersionsReply.Read(ref reader),
            4 => new BatchesReply(Pages.Read(ref reader)),
            5 => new BlobReply(Pages.ReadBlob(ref reader, bytes)),
            6 => new BlobStored(),
            7 => new EntrySigned(reader.Raw(64).ToArray()),
            8 => new EntryBehind(VersionVector.Read(ref reader)),
            9 => new HgRefused((HgRefusal)reader.U8(), reader.Text(ReplicationLimits.ReasonBytesMax)),
            10 => new ClaimReply(reader.Flag()),
            11 => new SnapshotPageReply(reader.U32(), reader.Bytes(ReplicationLimits.BatchBytesMax).ToArray()),
            12 => new StageReply((ReshardingStage)reader.U8(), reader.Flag()),
            30 => BlobsReply.Read(ref reader, bytes),
            20 => ReplicaState.Read(ref reader),
            22 => new LogRange(VersionVector.Read(ref reader), VersionVector.Read(ref reader)),
            23 => new BlockBacklog(reader.U32()),
            24 => new ReadAnswer(reader.Bytes(ReplicationLimits.RequestBytesMax).ToArray()),
            _ => null,
        };
        if (read is HgRefused { Code: < HgRefusal.Malformed or > HgRefusal.Past }
            or StageReply { Stage: < ReshardingStage.Copying or > ReshardingStage.Settled })
            reader.Fail();
        reply = reader.Complete ? read : null;
        return reply is not null;
    }

    internal abstract void Write(ref CanonicalWriter writer);

    static Bytes32[] ReadHashes(ref CanonicalReader reader)
        => reader.List(HypergraphLimits.BlobsPerBatchMax, Bytes32.Length, static (ref r) => r.B32());
}

/// <summary>The author's newest journalled batch. Also sent after a gap, so that the sender resumes there.</summary>
sealed record Appended(ulong Sequence) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(1);
        writer.U64(Sequence);
    }
}

/// <summary>The blobs that the replica needs before it accepts the batches that reference them.</summary>
sealed record MissingBlobs(IReadOnlyList<Bytes32> Hashes) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(2);
        writer.Count(Hashes.Count);
        foreach (var hash in Hashes)
            writer.B32(hash);
    }
}

/// <summary>Versions of all shards of the replica that hold anything, by number.</summary>
sealed record VersionsReply(IReadOnlyList<(uint Shard, VersionVector Versions)> Shards) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(3);
        writer.Count(Shards.Count);
        foreach (var (shard, versions) in Shards)
        {
            writer.U32(shard);
            versions.Write(ref writer);
        }
    }

    internal static VersionsReply Read(ref CanonicalReader reader)
    {
        var shards = new (uint Shard, VersionVector Versions)[reader.Count(ReplicationLimits.ShardsMax, 8)];
        for (var i = 0; i < shards.Length; i++)
        {
            shards[i] = (reader.U32(), VersionVector.Read(ref reader));
            if (i > 0 && shards[i].Shard <= shards[i - 1].Shard)
                reader.Fail();
        }
        return new VersionsReply(shards);
    }
}

/// <summary>Batches of one author, in order; fewer than asked when the page is full.</summary>
sealed record BatchesReply(IReadOnlyList<ReadOnlyMemory<byte>> Batches) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(4);
        Pages.Write(ref writer, Batches);
    }
}

sealed record BlobReply(ReadOnlyMemory<byte> Data) : HgReply
{
    private protected override int BytesEstimate => Data.Length + 64;

    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(5);
        writer.Bytes(Data.Span);
    }
}

sealed record BlobStored : HgReply
{
    internal override void Write(ref CanonicalWriter writer) => writer.U8(6);
}

/// <summary>Ed25519 over H_qa/state(C(entry) || u64be baseFrame || C(cut)).</summary>
sealed record EntrySigned(ReadOnlyMemory<byte> Signature) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(7);
        writer.Raw(Signature.Span);
    }
}

/// <summary>The replica does not hold the whole cut yet; what it holds.</summary>
sealed record EntryBehind(VersionVector Versions) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(8);
        Versions.Write(ref writer);
    }
}

/// <summary>Whether the lock was granted or, for a release, was still held.</summary>
sealed record ClaimReply(bool IsHeld) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(10);
        writer.Flag(IsHeld);
    }
}

/// <summary>One page of a shard snapshot.</summary>
/// <param name="Total">The number of ops sent so far on the last page; a larger number before.</param>
/// <param name="Page">An encoded <see cref="ShardSnapshot"/> with this page's ops.</param>
sealed record SnapshotPageReply(uint Total, ReadOnlyMemory<byte> Page) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(11);
        writer.U32(Total);
        writer.Bytes(Page.Span);
    }
}

/// <summary>A member's resharding progress.</summary>
/// <param name="Stage">Its stage.</param>
/// <param name="HasYours">Whether its new shards hold a batch that the requester wrote.</param>
sealed record StageReply(ReshardingStage Stage, bool HasYours) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(12);
        writer.U8((byte)Stage);
        writer.Flag(HasYours);
    }
}

/// <summary>Why a replica refuses. The numbers are on the wire.</summary>
enum HgRefusal : byte
{
    Malformed = 1,
    NotAuthorised = 2,
    Fork = 3,
    BadBatch = 4,
    NoSuchBlob = 5,
    BadBlob = 6,
    DiskFull = 7,

    /// <summary>The replica computed a different entry.</summary>
    Mismatch = 8,
    NoSuchShard = 9,

    /// <summary>Starting, stopping or overloaded.</summary>
    Unavailable = 10,

    /// <summary>The blob's atom was removed, so a replica that copies the log does not need it.</summary>
    Removed = 11,

    /// <summary>The batches were compacted: request a snapshot with <see cref="GetSnapshotPage"/>.</summary>
    Past = 12,
}

sealed record HgRefused(HgRefusal Code, string Reason) : HgReply
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(9);
        writer.U8((byte)Code);
        writer.Text(Reason);
    }
}
