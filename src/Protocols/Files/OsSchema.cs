using System.Globalization;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>Rules of the types in <see cref="Vocabulary"/>.</summary>
sealed class OsSchema : ISchemaRules
{
    /// <summary>Whether a record has its type's form: body fields, and the address where it follows from
    /// them.</summary>
    public bool IsWellFormed(AtomContent content) => content.TypeIri switch
    {
        Vocabulary.Bucket => content.Kind == AtomKind.Vertex && BucketBody.TryRead(content.Body.Span, out var bucket)
            && content.Id.Data == Vocabulary.BucketAddress(bucket.Name),
        Vocabulary.ObjectName => content.Kind == AtomKind.Vertex
            && ObjectNameBody.TryRead(content.Body.Span, out var name)
            && content.Id.Data == Vocabulary.ObjectAddress(name.Bucket, name.Key),
        Vocabulary.File => content.Kind == AtomKind.Vertex && FileBody.TryRead(content.Body.Span, out _),
        Vocabulary.Block => content is { Kind: AtomKind.Vertex, AddressMode: AddressMode.Content }
            && BlockBody.TryRead(content.Body.Span, out _),
        Vocabulary.FileBlocks => IsFileBlocks(content),
        Vocabulary.BucketEvent => content.Kind == AtomKind.Vertex && BucketEvent.TryRead(content.Body.Span, out _),
        WriteIntent.Type => content.Kind == AtomKind.Vertex && WriteIntent.TryRead(content.Body.Span, out _),
        UploadAtoms.UploadType or UploadAtoms.PartType or UploadAtoms.PlanType => UploadAtoms.IsWellFormed(content),
        Statements.Type => Statements.Read(content) is not null,
        _ => true,
    };

    /// <summary>The blob that a Block references, or a single-block File without a Block vertex.</summary>
    public BlobRef? BlobOf(AtomKind kind, string typeIri, ReadOnlySpan<byte> body) => typeIri switch
    {
        _ when kind != AtomKind.Vertex => null,
        Vocabulary.Block when BlockBody.TryRead(body, out var block) => block.Blob,
        Vocabulary.File => FileBody.BlobOf(body),
        _ => null,
    };

    /// <summary>A bucket exists while it has a creation time, a name while it points to a File.</summary>
    public Bytes32? RegisterOf(string typeIri) => AtomRegisters.MainOf(typeIri);

    /// <summary>A type's optional, mutable text registers.</summary>
    public static IReadOnlyList<Bytes32> SettingsOf(string typeIri) => AtomRegisters.SettingsOf(typeIri);

    /// <summary>Each upload's File has a unique address, and its blocks' addresses derive from that.</summary>
    public bool IsUsedOnce(string typeIri)
        => typeIri is Vocabulary.File or Vocabulary.Block or Vocabulary.FileBlocks or Vocabulary.BucketEvent
            or WriteIntent.Type or Vocabulary.Stripe or Vocabulary.Pin
            or UploadAtoms.UploadType or UploadAtoms.PartType or UploadAtoms.PlanType;

    int ISchemaRules.BodyBytesMaxOf(string typeIri)
        => typeIri is Vocabulary.File or UploadAtoms.PartType or UploadAtoms.PlanType
            ? UploadAtoms.BodyBytesMax : HypergraphLimits.BodyBytesMax;

    /// <summary>An atom's fields and registers as human-readable pairs, by prefixed name.</summary>
    public static IReadOnlyDictionary<string, string> Describe(AtomContent content, Func<Bytes32, Value?> register)
    {
        var pairs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        switch (content.TypeIri)
        {
            case Vocabulary.Bucket when BucketBody.TryRead(content.Body.Span, out var bucket):
                pairs["osx:bucketName"] = bucket.Name;
                if (register(Vocabulary.Created) is { Tag: ValueTag.I64 } created)
                    pairs["osx:created"] = Time(created.AsI64());
                break;
            case Vocabulary.ObjectName when ObjectNameBody.TryRead(content.Body.Span, out var name):
                pairs["osx:inBucket"] = name.Bucket;
                pairs["os:FileName"] = name.Key;
                if (register(Vocabulary.Current) is { Tag: ValueTag.AtomRef } current)
                    pairs["osx:current"] = current.AsAtom().Id.Data.ToString();
                break;
            case Vocabulary.File when FileBody.TryRead(content.Body.Span, out var file):
                pairs["os:FileName"] = file.Name;
                pairs["os:FileSize"] = file.Size.ToString(CultureInfo.InvariantCulture);
                pairs["os:FileOctet"] = file.Octet;
                pairs["osx:inBucket"] = file.Bucket;
                pairs["osx:etag"] = file.ETag;
                pairs["osx:created"] = Time(file.CreatedMs);
                if (VersionMark.Read(register(Vocabulary.Version)?.ToString()) is { } mark)
                    pairs[mark.IsMarker ? "osx:deleteMarker" : "osx:versionId"] = VersionIds.Of(content.Id.Data, mark);
                if (file.OnlyBlock is { } only)
                    pairs["os:BlockHash"] = only.ToString();
                break;
            case Vocabulary.Block when BlockBody.TryRead(content.Body.Span, out var block):
                pairs["os:FileParent"] = block.FileParent.Data.ToString();
                pairs["os:BlockNumber"] = block.Number.ToString(CultureInfo.InvariantCulture);
                pairs["os:BlockSize"] = block.Size.ToString(CultureInfo.InvariantCulture);
                pairs["os:BlockHash"] = block.Hash.ToString();
                break;
            case Statements.Type when register(Statements.Stated) is not null && Statements.Read(content) is { } quad:
                pairs["qa:stated"] = quad.ToString();
                break;
            default:
                foreach (var (property, text) in Resources.Properties(register(Resources.Attributes)))
                    pairs[property] = text;
                break;
        }
        if (register(StripedMark.Property) is { } striped)
            pairs["osx:striped"] = striped.ToString();
        return pairs;
    }

    static bool IsFileBlocks(AtomContent content)
        => content is { Kind: AtomKind.Hyperedge, AddressMode: AddressMode.Content }
            && content.Members[0] is { Role: Vocabulary.RoleFile, Target.Kind: AtomKind.Vertex }
            && content.Members.Skip(1).All(member => member switch
            {
                { Role: Vocabulary.RoleBlock, Target.Kind: AtomKind.Vertex } => true,
                { Role: Vocabulary.RoleExtent, Target.Kind: AtomKind.Hyperedge } => true,
                _ => false,
            });

    static string Time(long unixMilliseconds) => Term.OfTime(unixMilliseconds).Text;
}
