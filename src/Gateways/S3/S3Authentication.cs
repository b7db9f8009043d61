using QuilActors.Gateways.Http;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.S3;

/// <summary>Finds out who signed a request or a form.</summary>
sealed class S3Authentication(S3Settings settings, IAccessKeys rootKeys, Func<ServicesClient?> services)
{
    /// <param name="claim">The request's Signature Version 4, if it has one and there are users.</param>
    /// <returns>The user is null for the root key. After a failure, the other values have no meaning.</returns>
    public async ValueTask<(AuthFailure? Failure, AccessKeyOwner? User, Authenticated? Signed)> CheckAsync(
        S3Request request, Claim? claim)
    {
        var isInSandbox = ClientContext.IsSandbox(request.Http);
        if (settings.AcceptsSignatureV2 && SignatureV2.KeyOfLink(request.Signed, request.Query) is { } keyId)
        {
            var owner = await FindUserAsync(keyId, request.Aborted, isInSandbox);
            var body = Authenticator.Unsigned(request.Signed) ?? throw new S3Exception(
                S3Error.InvalidArgument($"this value of x-amz-content-sha256 needs {SigningKey.Algorithm}"));
            var wrong = SignatureV2.CheckLink(
                request.Signed, request.Query, HostBucket(request), KeyOf(owner, keyId), request.Now);
            return (wrong, owner, body with { AccessKeyId = keyId });
        }
        var user = claim is null ? null : await FindUserAsync(claim.AccessKeyId, request.Aborted, isInSandbox);
        var failure = Authenticator.CheckRequest(
            request.Signed, request.Query, id => KeyOf(user, id), settings.FixedRegion, request.Now, out var signed);
        return (failure, user, signed);
    }

    /// <summary>A host may reach a member whose gateway is private, so its sandboxes can use only its own keys.
    /// </summary>
    /// <exception cref="S3Exception">The request came from a host, and names no key or another one.</exception>
    public void RequireKeyOfOrigin(S3Request request, Claim? claim)
    {
        if (request.Http.Features.Get<HostOrigin>() is not { Host: var host })
            return;
        string?[] named = [claim?.AccessKeyId, SignatureV2.KeyOfLink(request.Signed, request.Query)];
        if (services() is { } client && Authenticator.IsSigned(request.Signed, request.Query)
            && named.OfType<string>().ToList() is [_, ..] keys
            && keys.TrueForAll(key => AppKeyId.IsOfHost(client.Account, key, host)))
            return;
        AuditedRequest.Of(request.Http).IsDenied = true;
        throw new S3Exception(S3Error.Denied("on a host, this port takes only requests that are signed with the app's "
            + "own key; send others to the network's gateway"));
    }

    /// <returns>The key is null for an anonymous form.</returns>
    /// <exception cref="S3Exception">The signature is not valid.</exception>
    public async Task<(string? KeyId, AccessKeyOwner? User)> CheckFormAsync(
        IReadOnlyDictionary<string, string> fields, CancellationToken cancel)
    {
        if (settings.AcceptsSignatureV2 && fields.TryGetValue(SignatureV2.KeyField, out var keyId))
        {
            var owner = await FindUserAsync(keyId, cancel);
            Require(SignatureV2.CheckForm(fields, KeyOf(owner, keyId)));
            return (keyId, owner);
        }
        Require(Claim.TryReadForm(fields, out var claim));
        if (claim is null)
            return (null, null);
        var user = await FindUserAsync(claim.AccessKeyId, cancel);
        Require(Authenticator.CheckForm(fields, claim, KeyOf(user, claim.AccessKeyId), settings.FixedRegion));
        return (claim.AccessKeyId, user);
    }

    static void Require(AuthFailure? failure)
    {
        if (failure is not null)
            throw new S3Exception(S3Error.From(failure));
    }

    /// <summary>The bucket is in the host name if the path holds only the key.</summary>
    static string? HostBucket(S3Request request)
        => request.Bucket.Length > 0 && PercentEncoding.TryDecode(request.Signed.Path, out var path)
            && path == "/" + request.Key ? request.Bucket : null;

    KeySecret? KeyOf(AccessKeyOwner? user, string id) => user is null ? KeySecret.Of(rootKeys, id) : KeySecret.Of(user);

    async ValueTask<AccessKeyOwner?> FindUserAsync(string keyId, CancellationToken cancel, bool isInSandbox = false)
    {
        try
        {
            return rootKeys.Secret(keyId) is null && services() is { } client
                ? await client.FindAsync(keyId, cancel, isInSandbox) : null;
        }
        catch (Refusal refusal)
        {
            throw new S3Exception(S3Error.SlowDown(refusal.Message));
        }
    }
}
