using System.Globalization;
using System.Text;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>The headers stored with an object. User metadata is stored without x-amz-meta-. The standard headers that
/// S3 returns are stored with a leading colon, which no header name can contain.</summary>
static class S3Headers
{
    public const string VersionHeader = "x-amz-version-id", MarkerHeader = "x-amz-delete-marker";

    const string MetaPrefix = "x-amz-meta-";
    const char Standard = ':';
    const string DefaultType = "binary/octet-stream";

    static readonly string[] _kept =
        ["cache-control", "content-disposition", "content-encoding", "content-language", "expires"];

    public static IReadOnlyDictionary<string, string> ReadMetadata(S3Request request)
    {
        var metadata = new Dictionary<string, string>(StringComparer.Ordinal);
        var bytes = 0;
        foreach (var (name, value) in request.Signed.Headers)
        {
            if (!name.StartsWith(MetaPrefix, StringComparison.Ordinal) || name.Length == MetaPrefix.Length)
                continue;
            metadata.Add(name[MetaPrefix.Length..], Carried(name, value));
            bytes += name.Length - MetaPrefix.Length + Encoding.UTF8.GetByteCount(value);
        }
        foreach (var name in _kept)
        {
            var value = request.Signed.Header(name);
            if (name == "content-encoding")
                value = WithoutAwsChunked(value);
            if (value.Length == 0)
                continue;
            metadata.Add(Standard + name, Carried(name, value));
            bytes += name.Length + 1 + Encoding.UTF8.GetByteCount(value);
        }
        return bytes <= FilesLimits.MetadataBytesMax
            ? metadata
            : throw new S3Exception(new S3Error("MetadataTooLarge", 400, "metadata is over 2 KiB"));
    }

    /// <summary>Adds system metadata to user metadata: these notes, and the request's lock and storage class.</summary>
    public static IReadOnlyDictionary<string, string> Noted(S3Request request,
        IReadOnlyDictionary<string, string> metadata, IEnumerable<KeyValuePair<string, string>> notes)
        => metadata.Concat(notes).Concat(S3Locks.Notes(request)).Concat(StorageClass.Notes(request)).ToDictionary();

    public static IReadOnlyDictionary<string, string> WithoutNotes(IReadOnlyDictionary<string, string> metadata)
        => metadata.Where(item => !ObjectRules.IsNote(item.Key)).ToDictionary();

    public static string ContentType(S3Request request)
        => request.Signed.Header("content-type") is { Length: > 0 } type
            ? Carried("content-type", type)
            : DefaultType;

    /// <summary>Whether the text is valid in a response header. Kestrel would reject a control character when the
    /// object is read.</summary>
    public static bool CanCarry(string value) => !value.Any(static c => c is < ' ' and not '\t' or '\x7f');

    public static void WriteObject(HttpResponse response, ObjectInfo info)
    {
        response.Headers.ETag = Quote(info.ETag);
        response.Headers.LastModified = HttpTime(info.Modified);
        response.Headers.AcceptRanges = "bytes";
        response.ContentType = CanCarry(info.ContentType) ? info.ContentType : DefaultType;
        var metadata = WithoutNotes(info.Metadata);
        foreach (var (name, value) in metadata.Where(item => CanCarry(item.Value)))
            response.Headers[name[0] == Standard ? name[1..] : MetaPrefix + name] = value;
        if (metadata.Count(item => !CanCarry(item.Value)) is > 0 and var missing)
            response.Headers["x-amz-missing-meta"] = missing.ToString(CultureInfo.InvariantCulture);
        if (S3Tags.Of(info).Count is > 0 and var tags)
            response.Headers["x-amz-tagging-count"] = tags.ToString(CultureInfo.InvariantCulture);
        StorageClass.Write(response, info.Metadata);
        WriteVersion(response, info.Version);
        WriteEncryptionAndExpiry(response, info);
    }

    /// <summary>Writes the headers for a newly stored object, unless the response has started.</summary>
    public static void WriteStored(HttpResponse response, ObjectInfo info)
    {
        if (response.HasStarted)
            return;
        WriteVersion(response, info.Version is VersionIds.Null ? null : info.Version);
        WriteEncryptionAndExpiry(response, info);
    }

    public static void WriteVersion(HttpResponse response, string? version)
    {
        if (version is not null)
            response.Headers[VersionHeader] = version;
    }

    /// <summary>response-content-type and its like in the query of a signed GET.</summary>
    public static void WriteOverrides(S3Request request)
    {
        foreach (var (item, header) in new[]
        {
            ("response-content-type", "Content-Type"), ("response-content-language", "Content-Language"),
            ("response-expires", "Expires"), ("response-cache-control", "Cache-Control"),
            ("response-content-disposition", "Content-Disposition"),
            ("response-content-encoding", "Content-Encoding"),
        })
        {
            if (request.Item(item) is not { Length: > 0 } value || value.Any(char.IsControl))
                continue;
            request.Http.Response.Headers[header] = !request.IsAnonymous ? value
                : throw new S3Exception(new S3Error("InvalidRequest", 400, $"{item} needs a signed request"));
        }
    }

    /// <summary>Rejects unsupported features instead of storing the object without them.</summary>
    public static void RequirePlain(S3Request request)
    {
        RequirePrivate(request);
        if (Encoding.UTF8.GetByteCount(request.Key) > FilesLimits.KeyBytesMax)
            throw new S3Exception(new S3Error("KeyTooLongError", 400, "a key must have at most 1,024 bytes"));
    }

    public static void RequirePrivate(S3Request request)
    {
        if (request.Signed.Header("x-amz-acl") is not ("" or "private" or "bucket-owner-full-control"
                or "bucket-owner-read")
            || request.Signed.Headers.Keys.Any(
                name => name.StartsWith("x-amz-grant-", StringComparison.Ordinal)))
            throw new S3Exception(S3Error.NoAccessControlLists());
    }

    public static string Quote(string etag) => $"\"{etag}\"";

    public static string HttpTime(Instant time)
        => new DateTime(time.Ticks, DateTimeKind.Utc).ToString("r", CultureInfo.InvariantCulture);

    static void WriteEncryptionAndExpiry(HttpResponse response, ObjectInfo info)
    {
        S3Encryption.Write(response, info.Metadata);
        if (info.Expiry is { } expiry)
            response.Headers["x-amz-expiration"]
                = $"expiry-date=\"{HttpTime(expiry.At)}\", rule-id=\"{Uri.EscapeDataString(expiry.Rule)}\"";
    }

    static string Carried(string name, string value)
        => CanCarry(value)
            ? value
            : throw new S3Exception(S3Error.InvalidArgument($"{name} has a control character"));

    static string WithoutAwsChunked(string encoding)
        => string.Join(", ", encoding
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(item => item != "aws-chunked"));
}
