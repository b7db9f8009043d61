using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.SigV4;

/// <summary>The access keys of the node. Thread-safe.</summary>
interface IAccessKeys
{
    /// <summary>The secret of an access key that is in force, else null.</summary>
    string? Secret(string accessKeyId);
}

/// <summary>A request with a valid signature.</summary>
/// <param name="AccessKeyId">Who signed.</param>
/// <param name="Scope">For which day, region and service.</param>
/// <param name="Mode">How the body is protected.</param>
/// <param name="PayloadHash">The hash of the body, in mode Hashed.</param>
/// <param name="Chunks">Verifies the chunks of a streamed body; null in other modes.</param>
sealed record Authenticated(
    string AccessKeyId, CredentialScope Scope, PayloadMode Mode, string PayloadHash, ChunkSignatures? Chunks);

/// <summary>Checks Signature Version 4 in a header or in the query.</summary>
static class Authenticator
{
    /// <summary>The service whose requests <see cref="Check"/> is for.</summary>
    public const string Service = "s3";

    public static readonly TimeSpan SkewMax = TimeSpan.FromMinutes(15);

    /// <summary>Whether the request carries a signature of any kind.</summary>
    public static bool IsSigned(SignedRequest request, IReadOnlyDictionary<string, string> query)
        => request.Headers.ContainsKey("authorization") || query.ContainsKey("X-Amz-Signature")
            || query.ContainsKey("X-Amz-Algorithm") || query.ContainsKey(SignatureV2.KeyItem);

    /// <summary>Verifies the signature. Returns null if it is valid.</summary>
    /// <param name="request">As it came.</param>
    /// <param name="query">Decoded query items.</param>
    /// <param name="keys">Known keys.</param>
    /// <param name="region">This node's region. <see cref="CredentialScope.FirstRegion"/> is accepted too.</param>
    /// <param name="now">Server time.</param>
    /// <param name="authenticated">Set when null is returned.</param>
    public static AuthFailure? Check(
        SignedRequest request, IReadOnlyDictionary<string, string> query, IAccessKeys keys, string region, Instant now,
        out Authenticated? authenticated)
        => CheckRequest(request, query, id => KeySecret.Of(keys, id), region, now, out authenticated);

    /// <summary>Like <see cref="Check"/>, also for temporary credentials. A null region accepts all.</summary>
    internal static AuthFailure? CheckRequest(
        SignedRequest request, IReadOnlyDictionary<string, string> query, Func<string, KeySecret?> find,
        string? region, Instant now, out Authenticated? authenticated)
    {
        authenticated = null;
        if (Read(request, query, out var claim) is { } unreadable)
            return unreadable;
        if (CheckTime(claim!, now) is { } late)
            return late;
        if (CheckSignedHeaders(request, claim!) is { } unsigned)
            return unsigned;
        if (claim!.Scope.Service != Service)
            return new(AuthError.SignatureDoesNotMatch, $"the credential is not for the service {Service}");
        var payload = PayloadWord(request, query, claim.Expires is not null);
        if (payload.Length == 0)
            return new(AuthError.InvalidRequest, "the header x-amz-content-sha256 is needed");
        if (PayloadModes.Parse(payload) is not { } mode)
            return new(AuthError.InvalidArgument,
                "x-amz-content-sha256 must be UNSIGNED-PAYLOAD, a STREAMING value or a lower-case SHA-256");
        if (find(claim.AccessKeyId) is not { } found)
            return KeySecret.Unknown(claim.AccessKeyId);
        if ((CheckRegion(claim, region) ?? found.CheckToken(KeySecret.TokenOf(request, query))) is { } wrong)
            return wrong;
        var key = new SigningKey(found.Secret, claim.Scope);
        if (!AsSigned(request, claim).Select(sent => CanonicalRequest.Build(sent, claim.SignedHeaders, payload))
            .Any(text => SigningKey.Same(key.SignRequest(claim.Timestamp, text), claim.Signature)))
            return WrongSignature;
        var chunks = mode is PayloadMode.SignedChunks or PayloadMode.SignedChunksTrailer
            ? new ChunkSignatures(key, claim.Timestamp, claim.Signature)
            : null;
        authenticated = new Authenticated(
            claim.AccessKeyId, claim.Scope, mode, mode == PayloadMode.Hashed ? payload : "", chunks);
        return null;
    }

    /// <summary>The request's unverified access key and scope; null if they cannot be parsed.</summary>
    internal static Claim? ClaimOf(SignedRequest request, IReadOnlyDictionary<string, string> query)
        => Read(request, query, out var claim) is null ? claim : null;

    /// <summary>For services other than S3, which sign the hash of the whole body. Any region is accepted, since their
    /// clients cannot be redirected to the right one.</summary>
    internal static AuthFailure? CheckWhole(
        SignedRequest request, IReadOnlyDictionary<string, string> query, Claim claim, KeySecret key, string bodyHash,
        Instant now)
    {
        if ((CheckTime(claim, now) ?? CheckSignedHeaders(request, claim)) is { } refused)
            return refused;
        // They encode the path a second time.
        var twice = request with { Path = request.Path.Replace("%", "%25", StringComparison.Ordinal) };
        var text = CanonicalRequest.Build(twice, claim.SignedHeaders, bodyHash);
        var expected = new SigningKey(key.Secret, claim.Scope).SignRequest(claim.Timestamp, text);
        return !SigningKey.Same(expected, claim.Signature) ? WrongSignature
            : key.IsTemporary ? key.CheckToken(KeySecret.TokenOf(request, query)) : null;
    }

    /// <summary>For a POST form, whose signed policy has its own expiry.</summary>
    internal static AuthFailure? CheckForm(
        IReadOnlyDictionary<string, string> fields, Claim claim, KeySecret? key, string? region)
    {
        if (key is null)
            return KeySecret.Unknown(claim.AccessKeyId);
        var expected = new SigningKey(key.Secret, claim.Scope).SignForm(fields["policy"]);
        return CheckRegion(claim, region) ?? key.CheckToken(fields.GetValueOrDefault(KeySecret.TokenName, ""))
            ?? (claim.Scope.Service == Service && SigningKey.Same(expected, claim.Signature) ? null : WrongSignature);
    }

    /// <summary>How the body of a request without a signature is protected; null where it claims signed chunks.
    /// </summary>
    internal static Authenticated? Unsigned(SignedRequest request)
        => request.Headers.GetValueOrDefault("x-amz-content-sha256", "UNSIGNED-PAYLOAD") is var word
            && PayloadModes.Parse(word) is { } mode
            && mode is not (PayloadMode.SignedChunks or PayloadMode.SignedChunksTrailer)
            ? new Authenticated("", default, mode, mode == PayloadMode.Hashed ? word : "", null) : null;

    static AuthFailure WrongSignature => new(AuthError.SignatureDoesNotMatch,
        "the signature does not match this request; check the secret key and the clock");

    static AuthFailure? Read(
        SignedRequest request, IReadOnlyDictionary<string, string> query, out Claim? claim)
    {
        claim = null;
        var inHeader = request.Headers.ContainsKey("authorization");
        var inQuery = query.ContainsKey("X-Amz-Signature") || query.ContainsKey("X-Amz-Algorithm");
        if (inHeader && inQuery)
            return new(AuthError.InvalidRequest, "sign in either the Authorization header or the query, not both");
        if (inQuery)
            return Claim.TryReadQuery(query, out claim);
        if (inHeader)
            return Claim.TryReadHeader(request, out claim);
        return query.ContainsKey(SignatureV2.KeyItem)
            ? new(AuthError.InvalidRequest, "Signature Version 2 is refused; use AWS4-HMAC-SHA256")
            : new(AuthError.AccessDenied, "the request is not signed");
    }

    static AuthFailure? CheckRegion(Claim claim, string? region)
        => region is null || claim.Scope.IsOf(region) ? null : WrongRegion(claim, region);

    static AuthFailure WrongRegion(Claim claim, string region)
        => new(claim.Expires is null ? AuthError.AuthorizationHeaderMalformed
            : AuthError.AuthorizationQueryParametersError,
            $"the region '{claim.Scope.Region}' is wrong; expecting '{region}'")
        { Region = region };

    static AuthFailure? CheckTime(Claim claim, Instant now)
    {
        if (claim.Expires is not { } expires)
            return (now - claim.Signed).Duration() > SkewMax
                ? new(AuthError.RequestTimeTooSkewed, "the request's time is over 15 minutes from the server's")
                : null;
        if (claim.Signed > now + SkewMax)
            return new(AuthError.AccessDenied, "the request is not valid yet");
        return now > claim.Signed + expires ? new(AuthError.AccessDenied, "the request has expired") : null;
    }

    /// <summary>Proxies remove the header Expect, which the AWS SDK for Go signs when it retries.</summary>
    static SignedRequest[] AsSigned(SignedRequest request, Claim claim)
    {
        return claim.SignedHeaders.Contains("expect") && !request.Headers.ContainsKey("expect")
            ? [With("100-continue"), With("100-Continue")] : [request];

        SignedRequest With(string value)
            => request with { Headers = request.Headers.Append(KeyValuePair.Create("expect", value)).ToDictionary() };
    }

    static AuthFailure? CheckSignedHeaders(SignedRequest request, Claim claim)
    {
        if (!claim.SignedHeaders.Contains("host"))
            return new(AuthError.AccessDenied, "the header host must be signed");
        if (claim.SignedHeaders.FirstOrDefault(name => name != "expect" && !request.Headers.ContainsKey(name))
            is { } absent)
            return new(AuthError.SignatureDoesNotMatch, $"the signed header {absent} is missing");
        var open = request.Headers.Keys.FirstOrDefault(
            name => name.StartsWith("x-amz-", StringComparison.Ordinal) && !claim.SignedHeaders.Contains(name));
        return open is null ? null : new(AuthError.AccessDenied, $"the header {open} is not signed");
    }

    static string PayloadWord(
        SignedRequest request, IReadOnlyDictionary<string, string> query, bool presigned)
        => request.Headers.TryGetValue("x-amz-content-sha256", out var word) ? word
            : presigned ? query.GetValueOrDefault("X-Amz-Content-Sha256", "UNSIGNED-PAYLOAD")
            : "";
}
