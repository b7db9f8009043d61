using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>A request of the replication protocol. Canonical form: type u8, then the fields in order.</summary>
abstract record HgRequest
{
    private protected HgRequest()
    {
    }

    public byte[] ToArray() => Encode().ToArray();

    /// <summary>Encodes the request without a final copy, since it may contain a blob.</summary>
    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(BytesEstimate);
        var writer = new CanonicalWriter(output);
        Write(ref writer);
        return output.WrittenMemory;
    }

    /// <summary>The same bytes in two parts: a blob at the end is not copied.</summary>
    public virtual (ReadOnlyMemory<byte> Head, ReadOnlyMemory<byte> Blob) EncodeParts() => (Encode(), default);

    /// <summary>Whether it or its reply carries blocks. Such a request may arrive twice.</summary>
    internal virtual bool MovesBlocks => false;

    private protected virtual int BytesEstimate => 256;

    /// <summary>Reads a request from exactly these bytes; whatever does not re-encode to them is refused. A blob is a
    /// slice of them.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, out HgRequest? request)
    {
        var reader = new CanonicalReader(bytes.Span);
        HgRequest? read = reader.U8() switch
        {
            1 => new AppendBatches(reader.U32(), Pages.Read(ref reader)),
            2 => new GetVersions(),
            3 => new GetBatches(reader.U32(), reader.B32(), reader.U64(), reader.U32()),
            4 => new GetBlob(reader.B32()),
            5 => new PutBlob(reader.B32(), Pages.ReadBlob(ref reader, bytes)),
            6 => new ProposeEntry(reader.U32(), reader.Bytes(ReplicationLimits.EntryBytesMax).ToArray(),
                VersionVector.Read(ref reader), reader.U64()),
            7 => new AcquireAtomLock(reader.B32(), reader.U64()),
            8 => new ReleaseAtom(reader.B32(), reader.U64()),
            9 => new GetSnapshotPage(reader.U32(), VersionVector.Read(ref reader), reader.U32()),
            10 => new GetVersions(reader.U32()) is { Generation: > 0 } later ? later : null,
            11 => new GetStage(reader.U32()),
            30 => GetBlobs.Read(ref reader),
            31 => new OfferBlobs(BlobsRequest.ReadHashes(ref reader)),
            40 => PutBlob.ReadWithRoot(ref reader, bytes),
            20 => new GetReplicaState(reader.U32()),
            21 => FencedAppend.Read(ref reader),
            41 => FencedAppend.ReadWithBlobs(ref reader),
            42 => FencedAppend.ReadWithBlobs(ref reader, isMarked: true),
            22 => new GetLogRange(reader.U32()),
            23 => new GetBlockBacklog(),
            24 => new ForwardRead(reader.Bytes(ForwardRead.BytesMax).ToArray()),
            _ => null,
        };
        request = reader.Complete ? read : null;
        return request is not null;
    }

    internal abstract void Write(ref CanonicalWriter writer);
}

/// <summary>Appends batches of one author, in order. Answer: <see cref="Appended"/> after the journal's commit,
/// <see cref="MissingBlobs"/> or <see cref="HgRefused"/>.</summary>
sealed record AppendBatches(uint Shard, IReadOnlyList<ReadOnlyMemory<byte>> Batches) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(1);
        writer.U32(Shard);
        Pages.Write(ref writer, Batches);
    }
}

/// <summary>Asks for the versions of all shards. Answer: <see cref="VersionsReply"/>.</summary>
/// <param name="Generation">The requester's shard generation. A replica that serves another one refuses.</param>
sealed record GetVersions(uint Generation = 0) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(Generation == 0 ? (byte)2 : (byte)10);
        if (Generation > 0)
            writer.U32(Generation);
    }
}

/// <summary>Asks for a member's resharding stage. Answer: <see cref="StageReply"/>.</summary>
sealed record GetStage(uint Generation) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(11);
        writer.U32(Generation);
    }
}

/// <summary>Asks for an author's batches from a number on. Answer: <see cref="BatchesReply"/>.</summary>
sealed record GetBatches(uint Shard, Bytes32 Author, ulong From, uint BytesMax) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(3);
        writer.U32(Shard);
        writer.B32(Author);
        writer.U64(From);
        writer.U32(BytesMax);
    }
}

/// <summary>Asks for a blob. Answer: <see cref="BlobReply"/> or <see cref="HgRefused"/>.</summary>
sealed record GetBlob(Bytes32 Hash) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(4);
        writer.B32(Hash);
    }
}

/// <summary>Hands a blob over. Answer: <see cref="BlobStored"/> once it is durable.</summary>
sealed record PutBlob(Bytes32 Hash, ReadOnlyMemory<byte> Data) : HgRequest
{
    const int HeadBytesMax = 1 + 2 * Bytes32.Length + sizeof(uint);

    /// <summary>The root of the blob's chunk tree, computed by its author. The receiver needs that tree for its storage
    /// proofs, so comparing roots detects damage without a second pass for the hash.</summary>
    internal Bytes32? ChunkRoot { get; init; }

    internal override bool MovesBlocks => true;

    private protected override int BytesEstimate => Data.Length + HeadBytesMax;

    internal static PutBlob ReadWithRoot(ref CanonicalReader reader, ReadOnlyMemory<byte> bytes)
    {
        var (hash, root) = (reader.B32(), reader.B32());
        return new PutBlob(hash, Pages.ReadBlob(ref reader, bytes)) { ChunkRoot = root };
    }

    public override (ReadOnlyMemory<byte> Head, ReadOnlyMemory<byte> Blob) EncodeParts()
    {
        var head = new ArrayBufferWriter<byte>(HeadBytesMax);
        WriteHead(new CanonicalWriter(head));
        return (head.WrittenMemory, Data);
    }

    internal override void Write(ref CanonicalWriter writer)
    {
        WriteHead(writer);
        writer.Raw(Data.Span);
    }

    void WriteHead(CanonicalWriter writer)
    {
        writer.U8(ChunkRoot is null ? (byte)5 : (byte)40);
        writer.B32(Hash);
        if (ChunkRoot is { } root)
            writer.B32(root);
        writer.U32((uint)Data.Length);
    }
}

/// <summary>Asks for a signature under a shard's entry at a cut. Answer: <see cref="EntrySigned"/>,
/// <see cref="EntryBehind"/> or <see cref="HgRefused"/>.</summary>
/// <param name="Shard">Number of the shard.</param>
/// <param name="Entry">Canonical ShardEntry.</param>
/// <param name="Cut">The batches it is about.</param>
/// <param name="BaseFrame">Chain-final frame it builds on.</param>
sealed record ProposeEntry(uint Shard, ReadOnlyMemory<byte> Entry, VersionVector Cut, ulong BaseFrame)
    : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(6);
        writer.U32(Shard);
        writer.Bytes(Entry.Span);
        Cut.Write(ref writer);
        writer.U64(BaseFrame);
    }
}

/// <summary>Locks an atom for a conditional write; see <see cref="AtomLockTable"/>. Answer:
/// <see cref="ClaimReply"/>.</summary>
/// <param name="Atom">Its data address.</param>
/// <param name="Ticket">Identifies the requester's write.</param>
sealed record AcquireAtomLock(Bytes32 Atom, ulong Ticket) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(7);
        writer.B32(Atom);
        writer.U64(Ticket);
    }
}

/// <summary>Releases a lock. Answer: <see cref="ClaimReply"/>, whether it was still held.</summary>
sealed record ReleaseAtom(Bytes32 Atom, ulong Ticket) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(8);
        writer.B32(Atom);
        writer.U64(Ticket);
    }
}

/// <summary>Requests a page of a shard snapshot. Answer: <see cref="SnapshotPageReply"/>.</summary>
/// <param name="Shard">Number of the shard.</param>
/// <param name="Cut">The snapshot's cut, normally that of a committed entry.</param>
/// <param name="From">How many ops the requester has received.</param>
sealed record GetSnapshotPage(uint Shard, VersionVector Cut, uint From) : HgRequest
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(9);
        writer.U32(Shard);
        Cut.Write(ref writer);
        writer.U32(From);
    }
}

/// <summary>Encodes the large fields of messages: blobs and lists of batches.</summary>
static class Pages
{
    /// <summary>The blob that comes next, as a slice of what the reader reads.</summary>
    public static ReadOnlyMemory<byte> ReadBlob(ref CanonicalReader reader, ReadOnlyMemory<byte> bytes)
    {
        var length = reader.Bytes(ReplicationLimits.BlobBytesMax).Length;
        return bytes.Slice(bytes.Length - reader.Remaining - length, length);
    }

    public static void Write(ref CanonicalWriter writer, IReadOnlyList<ReadOnlyMemory<byte>> batches)
    {
        writer.Count(batches.Count);
        foreach (var batch in batches)
            writer.Bytes(batch.Span);
    }

    public static ReadOnlyMemory<byte>[] Read(ref CanonicalReader reader)
        => reader.List<ReadOnlyMemory<byte>>(ReplicationLimits.BatchesPerPageMax, 4, static (ref r)
            => r.Bytes(ReplicationLimits.BatchBytesMax).ToArray());
}
