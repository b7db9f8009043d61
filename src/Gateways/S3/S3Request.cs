using System.Globalization;
using Microsoft.AspNetCore.Http.Features;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>A request with its bucket and key, read from the target as it came over the wire.</summary>
sealed record S3Request(
    HttpContext Http, SignedRequest Signed, IReadOnlyDictionary<string, string> Query, string Bucket, string Key)
    : AwsRequest(Http, Signed, Query)
{
    /// <summary>The user whose policies apply; null for the root key.</summary>
    public AccessKeyOwner? User { get; init; }

    /// <summary>Nobody signed it.</summary>
    public bool IsAnonymous { get; init; }

    /// <summary>It is served from local state, without a quorum read.</summary>
    public bool IsEventual { get; init; }

    /// <summary>The number of the network's account.</summary>
    public string Account { get; init; } = "";

    /// <summary>When it came.</summary>
    public Instant Now { get; init; }

    /// <summary>The operation's name in the API of S3, set during authorisation.</summary>
    public string Operation { get; init; } = "";

    /// <summary>The precondition of a change; null if it is in the headers.</summary>
    public ObjectCondition? Precondition { get; init; }

    /// <summary>All names of the KMS key that an upload uses, if a policy asks for it.</summary>
    public string[] KeyNames { get; init; } = [];

    /// <summary>The policy action, without <c>s3:</c>.</summary>
    public string Action { get; init; } = "";

    /// <summary>The bucket's configuration, set during authorisation.</summary>
    public BucketRules Rules { get; init; } = BucketRules.None;

    /// <summary>The completed lookup of its object, if authorisation made one. It may have failed.</summary>
    public Task<ObjectInfo>? Found { get; init; }

    /// <summary>The form that it stands for, and how large its file may be.</summary>
    public (PostedForm Posted, (ulong Least, ulong Most) Size)? Form { get; init; }

    public string Id => Http.Response.Headers["x-amz-request-id"].ToString();

    /// <summary>The user or the root key, with the context of this request.</summary>
    /// <param name="via">Set for a call that S3 makes to another service.</param>
    public AccessKeyOwner Caller(string? via = null) => (User ?? AccessKeyOwner.Root("")).From(Account,
        via is null ? ClientContext.Of(Http) : ClientContext.Of(Http) with { Via = via }, () => Now.UnixMilliseconds);

    public string Item(string name) => Query.GetValueOrDefault(name, "");

    /// <summary>A number in the query.</summary>
    /// <exception cref="S3Exception">It is not a number, or out of range.</exception>
    public int Number(string name, int least, int most, int absent)
    {
        if (!Query.TryGetValue(name, out var text) || text.Length == 0)
            return absent;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value >= least && value <= most
            ? value
            : throw new S3Exception(S3Error.InvalidArgument($"{name} must be {least} to {most}"));
    }

    /// <summary>The id of the version that it names; null for none.</summary>
    /// <exception cref="S3Exception">No version has such an id.</exception>
    public string? Version() => Item("versionId") is not { Length: > 0 } version ? null
        : VersionIds.IsId(version) ? version
        : throw new S3Exception(new S3Error("NoSuchVersion", 404, $"there is no version '{version}'"));

    public HeadObject Head() => new(Bucket, Key) { Version = Version(), IsEventual = IsEventual };

    /// <summary>The same caller's request for another object.</summary>
    public S3Request About(string bucket, string key, string? version) => this with
    {
        Bucket = bucket,
        Key = key,
        Found = null,
        Query = version is null ? [] : new Dictionary<string, string> { ["versionId"] = version },
    };

    /// <param name="kind">How the object is created: Put, Post or Copy.</param>
    public Cause Cause(string kind = "Put")
        => new(kind, IsAnonymous ? "Anonymous" : User?.User ?? "root", ClientContext.PeerOf(Http).SourceIp ?? "", Id);

    /// <summary>Adds the headers that a presigned URL carries in its query. Checksums are left out, since they are
    /// those of the empty body with which the URL was signed.</summary>
    public S3Request WithHeadersOfUrl()
    {
        var hidden = Query.Where(item => item.Key.StartsWith("x-amz-", StringComparison.Ordinal)
            && !item.Key.StartsWith(BodyDigests.Prefix, StringComparison.Ordinal)
            && !Signed.Headers.ContainsKey(item.Key)).ToArray();
        return hidden.Length == 0 || !(Query.ContainsKey("X-Amz-Signature") || Query.ContainsKey(SignatureV2.KeyItem))
            ? this
            : this with { Signed = Signed with { Headers = Signed.Headers.Concat(hidden).ToDictionary() } };
    }

    /// <summary>Returns null and an error if the request target is not valid UTF-8.</summary>
    public static S3Request? Read(HttpContext http, IReadOnlyList<string> domains, out S3Error? error)
    {
        error = null;
        var target = TargetOf(http);
        var mark = target.IndexOf('?', StringComparison.Ordinal);
        var path = mark < 0 ? target : target[..mark];
        var query = mark < 0 ? "" : target[(mark + 1)..];
        var headers = http.Request.Headers.ToDictionary(
            header => header.Key.ToLowerInvariant(),
            header => HeaderEncoding.ToText(string.Join(',', header.Value.AsEnumerable())));
        var signed = new SignedRequest(http.Request.Method, path, query, headers);
        if (ReadQuery(query) is not { } items || !PercentEncoding.TryDecode(path, out var decoded))
        {
            error = new S3Error("InvalidURI", 400, "the path and the query must be UTF-8");
            return null;
        }
        var (bucket, key) = Split(decoded, http.Request.Host.Host, domains);
        return new S3Request(http, signed, items, bucket, key);
    }

    /// <summary>The PUT that a presigned URL stands for; null if the URL is malformed.</summary>
    /// <param name="http">The request that shows the URL.</param>
    public static S3Request? OfPutLink(HttpContext http, string url, IReadOnlyList<string> domains)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var link) || link.Scheme is not ("http" or "https"))
            return null;
        var query = link.Query.TrimStart('?');
        if (ReadQuery(query) is not { } items || !PercentEncoding.TryDecode(link.AbsolutePath, out var decoded))
            return null;
        var (bucket, key) = Split(decoded, link.Host, domains);
        var headers = new Dictionary<string, string> { ["host"] = link.Authority };
        return new S3Request(http, new SignedRequest("PUT", link.AbsolutePath, query, headers), items, bucket, key);
    }

    /// <summary>Path and query as they came.</summary>
    public static string TargetOf(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (target.StartsWith('/'))
            return target;
        // Absolute form, as a proxy sends it.
        var authority = target.IndexOf("://", StringComparison.Ordinal);
        var slash = authority < 0 ? -1 : target.IndexOf('/', authority + 3);
        return slash < 0 ? "/" : target[slash..];
    }

    static (string Bucket, string Key) Split(string path, string host, IReadOnlyList<string> domains)
    {
        path = path[1..];
        // One domain may lie within another, as s3.localhost does.
        var domain = domains.Where(one => $".{host}".EndsWith('.' + one, StringComparison.OrdinalIgnoreCase))
            .MaxBy(static one => one.Length);
        if (domain is not null && host.Length > domain.Length)
            return (host[..^(domain.Length + 1)].ToLowerInvariant(), path);
        var slash = path.IndexOf('/', StringComparison.Ordinal);
        return slash < 0 ? (path, "") : (path[..slash], path[(slash + 1)..]);
    }
}
