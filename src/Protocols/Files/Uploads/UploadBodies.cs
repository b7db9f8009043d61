using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Uploads;

/// <summary>The body of an osx:Upload vertex.</summary>
/// <param name="BucketCreatedMs">Distinguishes its bucket from others of the same name.</param>
/// <param name="Template">The future File without content, dated when the upload began.</param>
sealed record UploadBody(Bytes32 Id, long BucketCreatedMs, FileBody Template)
{
    public Bytes32 File => Vocabulary.FileAddress(Id);

    public static UploadBody? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (id, created) = (reader.B32(), reader.I64());
        return FileBody.TryRead(reader.Bytes(UploadAtoms.BodyBytesMax), out var template) && reader.Complete
            ? new UploadBody(id, created, template) : null;
    }

    public byte[] ToArray() => Canonical.Write(this, static (ref CanonicalWriter writer, UploadBody body) =>
    {
        writer.B32(body.Id);
        writer.I64(body.BucketCreatedMs);
        writer.Bytes(body.Template.ToArray());
    });
}

/// <summary>The body of an osx:UploadPart vertex. Each attempt at a part has its own, and the latest counts.</summary>
/// <param name="AtMs">When it was stored, and later than each attempt at this part that its writer knew.</param>
sealed record PartBody(
    Bytes32 File, uint Number, long AtMs, Attempt Attempt, UInt128 Md5, string Checksum, IReadOnlyList<Bytes32> Blocks)
{
    const int ChecksumBytesMax = 256, BlocksMax = 5 << 10;

    public static PartBody? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var body = new PartBody(reader.B32(), reader.U32(), reader.I64(), new Attempt(reader.U128(), reader.U64()),
            reader.U128(), reader.Text(ChecksumBytesMax),
            reader.List(BlocksMax, Bytes32.Length, static (ref r) => r.B32()));
        return reader.Complete && body.Blocks.Count == body.Attempt.BlockCount ? body : null;
    }

    public byte[] ToArray() => Canonical.Write(this, static (ref CanonicalWriter writer, PartBody body) =>
    {
        writer.B32(body.File);
        writer.U32(body.Number);
        writer.I64(body.AtMs);
        writer.U128(body.Attempt.Id);
        writer.U64(body.Attempt.Size);
        writer.U128(body.Md5);
        writer.Text(body.Checksum);
        writer.Count(body.Blocks.Count);
        foreach (var block in body.Blocks)
            writer.B32(block);
    });
}

/// <summary>The body of an osx:UploadPlan vertex: the File that a completion proposes.</summary>
sealed record PlanBody(Bytes32 File, FileBody Body)
{
    public static PlanBody? Read(ReadOnlySpan<byte> bytes)
        => bytes.Length > Bytes32.Length && FileBody.TryRead(bytes[Bytes32.Length..], out var body)
            ? new PlanBody(new Bytes32(bytes[..Bytes32.Length]), body) : null;

    public byte[] ToArray() => [.. File.ToArray(), .. Body.ToArray()];
}
