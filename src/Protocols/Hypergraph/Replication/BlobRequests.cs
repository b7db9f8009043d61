using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>How much a <see cref="GetBlobs"/> asks for. The numbers are on the wire.</summary>
enum BlobDetail : byte
{
    /// <summary>Whether each blob is stored and not known to be damaged.</summary>
    Presence = 0,

    /// <summary>Whether each blob matches its hash.</summary>
    Verified = 1,

    /// <summary>The verified bytes.</summary>
    Data = 2,
}

/// <summary>What a replica has of one blob. The numbers are on the wire.</summary>
enum CopyState : byte
{
    Intact = 0,

    /// <summary>Missing or corrupt.</summary>
    Absent = 1,

    /// <summary>Its atom was removed, so nobody needs it.</summary>
    Removed = 2,

    /// <summary>The replica cannot tell now: its disk returned an error, or its shards are starting.</summary>
    Unknown = 3,

    /// <summary>Holders keep it, so no replica needs a copy.</summary>
    Striped = 4,
}

readonly record struct BlobCopy(CopyState State, ReadOnlyMemory<byte> Data = default);

/// <summary>A request about many blobs at once.</summary>
abstract record BlobsRequest(IReadOnlyList<Bytes32> Hashes) : HgRequest
{
    public const int HashesMax = 256;

    public static Bytes32[] ReadHashes(ref CanonicalReader reader)
        => reader.List(HashesMax, Bytes32.Length, static (ref r) => r.B32());

    protected void WriteHashes(ref CanonicalWriter writer)
    {
        writer.Count(Hashes.Count);
        foreach (var hash in Hashes)
            writer.B32(hash);
    }
}

/// <summary>Answer: <see cref="BlobsReply"/>.</summary>
sealed record GetBlobs(IReadOnlyList<Bytes32> Hashes, BlobDetail Detail) : BlobsRequest(Hashes)
{
    internal override bool MovesBlocks => Detail == BlobDetail.Data;

    public static GetBlobs? Read(ref CanonicalReader reader)
        => new GetBlobs(ReadHashes(ref reader), (BlobDetail)reader.U8()) is { Detail: <= BlobDetail.Data } get
            ? get
            : null;

    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(30);
        WriteHashes(ref writer);
        writer.U8((byte)Detail);
    }
}

/// <summary>Follows <see cref="MissingBlobs"/>: the receiver fetches these, from the sender first. Answer:
/// <see cref="BlobStored"/> when it is worth sending the batches again.</summary>
sealed record OfferBlobs(IReadOnlyList<Bytes32> Hashes) : BlobsRequest(Hashes)
{
    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(31);
        WriteHashes(ref writer);
    }
}

/// <param name="Copies">In the order of the request; fewer than requested when the page is full.</param>
sealed record BlobsReply(IReadOnlyList<BlobCopy> Copies) : HgReply
{
    private protected override int BytesEstimate => 64 + Copies.Sum(static copy => copy.Data.Length + 8);

    public static BlobsReply Read(ref CanonicalReader reader, ReadOnlyMemory<byte> bytes)
    {
        var copies = new BlobCopy[reader.Count(BlobsRequest.HashesMax, 5)];
        for (var i = 0; i < copies.Length; i++)
        {
            copies[i] = new BlobCopy((CopyState)reader.U8(), Pages.ReadBlob(ref reader, bytes));
            if (copies[i].State > CopyState.Striped)
                reader.Fail();
        }
        return new BlobsReply(copies);
    }

    internal override void Write(ref CanonicalWriter writer)
    {
        writer.U8(30);
        writer.Count(Copies.Count);
        foreach (var copy in Copies)
        {
            writer.U8((byte)copy.State);
            writer.Bytes(copy.Data.Span);
        }
    }
}
