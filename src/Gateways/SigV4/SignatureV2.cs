using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.SigV4;

/// <summary>Checks presigned URLs and POST forms with Signature Version 2, which boto3 creates by default. That version
/// signs only some query parameters. Unknown ones are refused, since they could select another operation.</summary>
static class SignatureV2
{
    public const string KeyItem = "AWSAccessKeyId", KeyField = "awsaccesskeyid";

    const string AmzPrefix = "x-amz-";

    static readonly string[] _signed =
    [
        "accelerate", "acl", "analytics", "cors", "delete", "inventory", "lifecycle", "location", "logging", "metrics",
        "notification", "object-lock", "partNumber", "policy", "replication", "requestPayment",
        "response-cache-control", "response-content-disposition", "response-content-encoding",
        "response-content-language", "response-content-type", "response-expires", "restore", "tagging", "uploadId",
        "uploads", "versionId", "versioning", "versions", "website",
    ];

    static readonly string[] _unsigned =
    [
        KeyItem, "Expires", "Signature", "content-md5", "Content-MD5", "content-type", "Content-Type",
        "continuation-token", "delimiter", "encoding-type", "fetch-owner", "key-marker", "list-type", "marker",
        "max-keys", "max-parts", "max-uploads", "part-number-marker", "prefix", "start-after", "upload-id-marker",
        "version-id-marker",
    ];

    /// <summary>The unverified access key; null for any other kind of request.</summary>
    public static string? KeyOfLink(SignedRequest request, IReadOnlyDictionary<string, string> query)
        => request.Headers.ContainsKey("authorization") || query.ContainsKey("X-Amz-Signature")
            ? null : query.GetValueOrDefault(KeyItem);

    /// <param name="hostBucket">The bucket that the host name selects; null in path style.</param>
    /// <returns>Null if the link is valid.</returns>
    public static AuthFailure? CheckLink(
        SignedRequest request, IReadOnlyDictionary<string, string> query, string? hostBucket, KeySecret? key,
        Instant now)
    {
        if (!query.TryGetValue("Signature", out var signature) || !long.TryParse(
            query.GetValueOrDefault("Expires"), NumberStyles.None, CultureInfo.InvariantCulture, out var expires))
            return new(AuthError.AccessDenied, "the link needs Signature, and Expires in seconds since 1970");
        if (now.UnixMilliseconds / 1_000 > expires)
            return new(AuthError.AccessDenied, "the request has expired");
        if (query.FirstOrDefault(item => !IsAllowed(item.Key, item.Value)).Key is { } name)
        {
            return new(AuthError.AccessDenied,
                $"Signature Version 2 cannot protect the parameter '{name}'; sign with {SigningKey.Algorithm}");
        }
        if (key is null)
            return KeySecret.Unknown(query[KeyItem]);
        var (headers, parameters) = (CanonicalHeaders(request, query), CanonicalParameters(query));
        return PathsOf(request, hostBucket).Any(path => Verifies(key, headers + path + parameters, signature))
            ? key.CheckToken(KeySecret.TokenOf(request, query))
            : new(AuthError.SignatureDoesNotMatch, "the signature does not match this request; "
                + "check the secret key, and send exactly the Content-Type for which the link was signed");
    }

    /// <param name="fields">By lower-case name, with <see cref="KeyField"/>.</param>
    public static AuthFailure? CheckForm(IReadOnlyDictionary<string, string> fields, KeySecret? key)
    {
        if (!fields.TryGetValue("policy", out var policy) || !fields.TryGetValue("signature", out var signature))
            return new(AuthError.InvalidArgument, $"a form with {KeyItem} needs the fields policy and signature");
        return key is null ? KeySecret.Unknown(fields[KeyField])
            : Verifies(key, policy, signature) ? key.CheckToken(fields.GetValueOrDefault(KeySecret.TokenName, ""))
            : new(AuthError.SignatureDoesNotMatch, "the signature does not match the policy; check the secret key");
    }

    static bool IsAmz(string name) => name.StartsWith(AmzPrefix, StringComparison.Ordinal);

    /// <summary>The signed text has no escapes, so a separator inside one item could hide the next item.</summary>
    static bool IsAllowed(string name, string value)
        => IsAmz(name) ? !name.AsSpan().ContainsAny(':', '\n') && !value.Contains('\n', StringComparison.Ordinal)
            : _signed.Contains(name) ? !value.Split('&').Skip(1).Any(part => _signed.Contains(part.Split('=')[0]))
            : _unsigned.Contains(name);

    static string CanonicalHeaders(SignedRequest request, IReadOnlyDictionary<string, string> query)
        => $"{request.Method}\n{request.Header("content-md5")}\n{request.Header("content-type")}\n{query["Expires"]}\n"
            + string.Concat(request.Headers.UnionBy(query, item => item.Key).Where(item => IsAmz(item.Key))
                .OrderBy(item => item.Key, StringComparer.Ordinal).Select(item => $"{item.Key}:{item.Value.Trim()}\n"));

    static string CanonicalParameters(IReadOnlyDictionary<string, string> query)
        => string.Concat(_signed.Where(query.ContainsKey).Select((name, index)
            => (index == 0 ? "?" : "&") + (query[name].Length == 0 ? name : $"{name}={query[name]}")));

    /// <summary>Clients sign the path of a bucket with or without a final slash.</summary>
    static string[] PathsOf(SignedRequest request, string? hostBucket)
    {
        var path = hostBucket is null ? request.Path : $"/{hostBucket}{request.Path}";
        return path.Split('/') is [_, not ""] ? [path, path + "/"] : [path];
    }

    static bool Verifies(KeySecret key, string text, string signature) => SigningKey.Same(Convert.ToBase64String(
        HMACSHA1.HashData(Encoding.UTF8.GetBytes(key.Secret), Encoding.UTF8.GetBytes(text))), signature);
}
