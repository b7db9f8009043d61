using System.Text.Json.Nodes;
using QuilActors.Actors.Files;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Converts between a guest's description of an object and the stored one of <see cref="S3Headers"/>.
/// </summary>
static class ObjectJson
{
    static readonly (string Field, string Stored)[] HttpFields =
    [
        ("cacheControl", ":cache-control"), ("contentDisposition", ":content-disposition"),
        ("contentEncoding", ":content-encoding"), ("contentLanguage", ":content-language"),
    ];

    /// <summary>The standard headers that are stored with an object, other than its type.</summary>
    public static IEnumerable<(string Name, string Value)> HeadersOf(ObjectInfo info)
        => from known in HttpFields
           let value = info.Metadata.GetValueOrDefault(known.Stored)
           where value is not null && S3Headers.CanCarry(value)
           select (known.Stored[1..], value);

    public static JsonObject Of(ObjectInfo info, AppBinding binding)
    {
        var http = new JsonObject { ["contentType"] = info.ContentType };
        foreach (var (name, stored) in HttpFields)
            http[name] = info.Metadata.GetValueOrDefault(stored);
        return new()
        {
            ["key"] = info.Key[binding.Prefix.Length..],
            ["size"] = info.Size,
            ["etag"] = info.ETag,
            ["uploaded"] = info.Modified.UnixMilliseconds,
            ["httpMetadata"] = http.Tidy(),
            ["customMetadata"] = info.Metadata.Where(item => !item.Key.StartsWith(':')).ToJson(),
        };
    }

    /// <exception cref="Refusal">The metadata is too large, or S3 could not return it as headers.</exception>
    public static BeginUpload UploadOf(string bucket, string key, Input head)
    {
        var (http, metadata) = (head.Object("httpMetadata"), head.Map("customMetadata", ObjectRules.MetadataBytesMax));
        // This also keeps a guest from writing system metadata, whose names begin with a colon.
        if (metadata.Keys.FirstOrDefault(name => !HeaderRules.IsToken(name)) is { } invalid)
            throw Input.Wrong($"the metadata name '{invalid}'", "valid as the name of an HTTP header");
        foreach (var (name, stored) in HttpFields)
        {
            if (http.Text(name) is { Length: > 0 } value)
                metadata[stored] = value;
        }
        var type = http.Text("contentType") is { Length: > 0 } given ? given : ContentTypes.Binary;
        if (!ObjectRules.IsMetadata(metadata) || !metadata.Values.Append(type).All(S3Headers.CanCarry))
            throw Input.Wrong("metadata", $"at most {ObjectRules.MetadataBytesMax} bytes, without control characters");
        return new BeginUpload(bucket, key, type, metadata) { Condition = ConditionOf(head) };
    }

    public static ObjectCondition ConditionOf(Input head)
    {
        return new() { Match = Tags("etagMatches"), NoneMatch = Tags("etagDoesNotMatch") };

        string[] Tags(string name)
            => head.Object("onlyIf").Text(name) is { } tags ? Files.ConditionHeaders.Tags(tags) : [];
    }

    /// <exception cref="Refusal">The range is malformed, or begins after the object's end.</exception>
    public static ByteRange RangeOf(Input range, ulong size)
    {
        if (Number("suffix") is { } suffix)
            return new(size - Math.Min(suffix, size), Math.Min(suffix, size));
        var offset = Number("offset") ?? 0;
        return offset == 0 || offset < size
            ? new(offset, Math.Min(Number("length") ?? size, size - offset))
            : throw new Refusal("InvalidRange", $"the offset {offset} must be below the object's size of {size}");

        ulong? Number(string name) => (ulong?)range.Number(name, 0, long.MaxValue);
    }
}
