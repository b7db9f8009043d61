using System.Xml;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Gateways.S3;

/// <summary>An object's S3 checksum, stored in its system metadata.</summary>
/// <param name="Name">One of <see cref="BodyDigests.Names"/>.</param>
/// <param name="IsWhole">A full-object checksum; otherwise a composite of the part checksums, followed by
/// <c>-n</c>.</param>
/// <param name="Value">Base64; empty for an upload that is not complete.</param>
sealed record ObjectChecksum(string Name, bool IsWhole, string Value)
{
    const string Note = ObjectRules.NotePrefix + "checksum";

    /// <summary>The concatenated part checksums, in base64.</summary>
    const string PartsNote = ObjectRules.NotePrefix + "parts";
    const string Whole = "FULL_OBJECT";
    const string Composite = "COMPOSITE";
    const string TypeHeader = "x-amz-checksum-type";

    /// <summary>The algorithm's name, such as CRC32.</summary>
    public string Algorithm => AlgorithmOf(Name);

    public string Type => IsWhole ? Whole : Composite;

    public IReadOnlyDictionary<string, string> ToNotes(IReadOnlyList<byte[]>? parts = null)
    {
        var notes = new Dictionary<string, string> { [Note] = $"{Algorithm} {Type} {Value}" };
        if (parts is not null && Convert.ToBase64String([.. parts.SelectMany(part => part)]) is var all
            && all.Length <= ObjectRules.MetadataBytesMax)
            notes[PartsNote] = all;
        return notes;
    }

    /// <summary>Null for an object uploaded without a checksum.</summary>
    public static ObjectChecksum? Of(IReadOnlyDictionary<string, string> metadata)
        => metadata.GetValueOrDefault(Note, "").Split(' ') is [var algorithm, var type, var value]
            && NameOf(algorithm) is { } name
            ? new ObjectChecksum(name, type == Whole, value)
            : null;

    /// <summary>The checksum of a single-part upload; null if none was requested.</summary>
    /// <param name="checksums">In base64 by name, at most one.</param>
    public static ObjectChecksum? OfWhole(IReadOnlyDictionary<string, string> checksums)
        => checksums.FirstOrDefault() is { Key: { } name, Value: var value }
            ? new ObjectChecksum(name, IsWhole: true, value)
            : null;

    /// <summary>The checksum of one part, from 0; null where it is not kept.</summary>
    public string? OfPart(IReadOnlyDictionary<string, string> metadata, int part)
    {
        if (!metadata.TryGetValue(PartsNote, out var all))
            return null;
        var (bytes, size) = (Convert.FromBase64String(all), BodyDigests.BytesOf(Name));
        return (part + 1) * size <= bytes.Length ? Convert.ToBase64String(bytes, part * size, size) : null;
    }

    /// <summary>The checksum kind requested for a multipart upload, if any.</summary>
    public static ObjectChecksum? Announced(S3Request request)
    {
        var algorithm = request.Signed.Header("x-amz-checksum-algorithm");
        if (algorithm.Length == 0)
            return null;
        var name = NameOf(algorithm) ?? throw new S3Exception(new S3Error(
            "InvalidRequest", 400, $"the checksum algorithm {algorithm} is not supported"));
        return new ObjectChecksum(name, IsWholeOf(request, name), "");
    }

    /// <summary>The checksum that the client expects of the completed object, if any.</summary>
    public static ObjectChecksum? Given(S3Request request)
        => BodyDigests.Names.FirstOrDefault(request.Signed.Headers.ContainsKey) is { } name
            ? new ObjectChecksum(name, IsWholeOf(request, name), request.Signed.Header(name))
            : null;

    /// <summary>The name of an algorithm's header; null for one that is not known.</summary>
    public static string? NameOf(string algorithm)
        => BodyDigests.Names.FirstOrDefault(
            name => name.AsSpan(BodyDigests.Prefix.Length).Equals(algorithm, StringComparison.OrdinalIgnoreCase));

    public static string AlgorithmOf(string name) => name[BodyDigests.Prefix.Length..].ToUpperInvariant();

    /// <summary>Writes the checksum response headers.</summary>
    public void Write(HttpResponse response, string? part = null)
    {
        response.Headers[Name] = part ?? Value;
        response.Headers[TypeHeader] = Type;
    }

    public void Write(XmlWriter xml)
    {
        xml.Element("Checksum" + Algorithm, Value);
        xml.Element("ChecksumType", Type);
    }

    static bool IsWholeOf(S3Request request, string name)
    {
        var isJoinable = BodyDigests.Joinable.Contains(name);
        return request.Signed.Header(TypeHeader) switch
        {
            "" => name == "x-amz-checksum-crc64nvme"
                || (isJoinable && request.Signed.Header(name) is { Length: > 0 } value && !value.Contains('-')),
            Whole when isJoinable => true,
            Composite when name != "x-amz-checksum-crc64nvme" => false,
            var type => throw new S3Exception(new S3Error(
                "InvalidRequest", 400, $"the checksum type {type} cannot be used with {name}")),
        };
    }
}
