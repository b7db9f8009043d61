using System.Buffers.Binary;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Uploads;

/// <summary>The ids and vertices of multipart uploads that are stored in the shards.</summary>
static class UploadAtoms
{
    public const string UploadType = Vocabulary.OsxPrefix + "Upload", PartType = Vocabulary.OsxPrefix + "UploadPart",
        PlanType = Vocabulary.OsxPrefix + "UploadPlan";

    /// <summary>Marks an upload that a node has copied from its journal. The body is the upload's id.</summary>
    public const string ImportType = Vocabulary.OsxPrefix + "UploadImport";

    /// <summary>Enough for a File of 10,000 parts with all its metadata, and for a part of 5 GiB.</summary>
    public const int BodyBytesMax = 320 << 10;

    /// <summary>"QAupload". The id of an imported upload is entirely random.</summary>
    const ulong IdPrefix = 0x5141_7570_6C6F_6164;

    static readonly PrefixHash Addresses = new("QA/os/upload/v1");

    public static bool HasPrefix(Bytes32 uploadId) => uploadId.Prefix == IdPrefix;

    /// <summary>Ids ascend with time, because S3 lists the uploads of a key in that order.</summary>
    public static Bytes32 NewId(Instant now, Bytes32 random)
    {
        var id = random.ToArray();
        BinaryPrimitives.WriteUInt128BigEndian(id, new UInt128(IdPrefix, (ulong)now.UnixMilliseconds));
        return new Bytes32(id);
    }

    public static bool IsWellFormed(AtomContent content) => content.Kind == AtomKind.Vertex && content.TypeIri switch
    {
        UploadType => UploadBody.Read(content.Body.Span) is not null,
        PartType => PartBody.Read(content.Body.Span) is not null,
        _ => PlanBody.Read(content.Body.Span) is not null,
    };

    /// <summary>The File to which a part or a plan belongs.</summary>
    public static Bytes32 FileOf(AtomContent content) => new(content.Body.Span[..Bytes32.Length]);

    /// <summary>It is in the shard of its key, so that one batch creates the object and ends the upload.</summary>
    public static AtomContent Upload(UploadBody body, ShardPlacement placement) => Near(
        Vocabulary.ObjectAddress(body.Template.Bucket, body.Template.Name), UploadType, body.ToArray(), placement);

    public static AtomContent Part(PartBody body)
        => AtomContent.Addressed(AtomKind.Vertex, Vocabulary.App, PartType, body.ToArray(), [], 0);

    public static AtomContent Plan(PlanBody body, Bytes32 upload, ShardPlacement placement)
        => Near(upload, PlanType, body.ToArray(), placement);

    /// <summary>A vertex in the shard of an address, unless the placement has too many shards for that.</summary>
    public static AtomContent Near(Bytes32 neighbor, string type, byte[] body, ShardPlacement placement)
    {
        var (address, shard) = (Addresses.Of(body), placement.ShardOf(neighbor));
        while (placement.ShardOf(address) != shard && placement.ShardBits <= NamePlanner.SameShardBitsMax)
            address = Addresses.Of(address.ToArray());
        return AtomContent.ChosenVertex(Vocabulary.App, address, 0, type, body);
    }
}
