using System.Security.Cryptography;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Services;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Authenticates requests to private apps with SigV4, as Lambda does for function URLs.</summary>
sealed class PrivateAppGuard(ServicesClient services, IAccessKeys rootKeys, TimeProvider time)
{
    const string Service = "lambda", Action = "lambda:InvokeFunctionUrl";
    const string HashHeader = "x-amz-content-sha256", Unsigned = "UNSIGNED-PAYLOAD";

    /// <summary>Whether the request needs no signature: it has the app's password, or a public app has none.</summary>
    /// <exception cref="AppHttpError">It has neither that password nor a signature.</exception>
    public static bool Admits(HttpContext http, DeployedApp app)
    {
        if (app.PasswordHash is not { } hash)
            return app.Manifest.Http.IsPublic;
        var header = http.Request.Headers.Authorization.ToString();
        if (AppPassword.In(header) is { } given && AppPassword.HashOf(given) == hash)
            return http.Request.Headers.Remove("Authorization");
        if (header.StartsWith("AWS4-", StringComparison.Ordinal) || http.Request.Query.ContainsKey("X-Amz-Signature"))
            return false;
        throw new AppHttpError(401, "PasswordNeeded", "the app needs its password, with any user name")
        {
            Header = ("WWW-Authenticate", $"Basic realm=\"{app.Name}\""),
        };
    }

    /// <summary>Returns the request as an event. The signature covers the body, but a body is read only for a key that
    /// has the permission, and after the signature check if the client has declared its hash.</summary>
    /// <returns>Null if the body is left unread, because it is unsigned and can stream to a process.</returns>
    /// <exception cref="AppHttpError">The request is not allowed.</exception>
    public async Task<GuestMessage?> ReadAsync(HttpContext http, DeployedApp app, BodyBudget.Lease memory)
    {
        var request = S3Request.Read(http, [], out var invalid) ?? throw new BadHttpRequestException(invalid!.Message);
        if (Authenticator.ClaimOf(request.Signed, request.Query) is not { Scope.Service: Service } claim)
        {
            throw AppHttpError.Denied($"the app is private: sign the request with SigV4 for the service {Service}, "
                + "or make it public in the dashboard, or with http.public = true in app.conf");
        }
        var signer = await AuthorizeAsync(http, claim.AccessKeyId, app, request.Aborted);
        var declared = request.Signed.Headers.GetValueOrDefault(HashHeader)
            ?? request.Query.GetValueOrDefault("X-Amz-Content-Sha256");
        if (declared is not null)
            CheckSignature(declared);
        var isProcess = app.Manifest.Process is not null;
        if (isProcess && declared == Unsigned)
            return null;
        if (isProcess && http.Request.ContentLength > AppLimits.MessageBytesMax)
            throw HttpEvent.TooLarge($"to send more, sign the request with {HashHeader}: {Unsigned}");
        var message = await HttpEvent.ReadAsync(http, isPublic: false, memory);
        if (declared != Unsigned && Convert.ToHexStringLower(SHA256.HashData(message.Body.Span)) is var actual
            && actual != declared)
            CheckSignature(actual);
        return message;

        void CheckSignature(string bodyHash)
        {
            var now = new Instant(time.GetUtcNow().UtcTicks);
            if (Authenticator.CheckWhole(request.Signed, request.Query, claim, KeySecret.Of(signer), bodyHash, now)
                is { } failure)
                throw ErrorOf(failure);
        }
    }

    static AppHttpError ErrorOf(AuthFailure failure) => new(403, $"{failure.Error}", failure.Message);

    async Task<AccessKeyOwner> AuthorizeAsync(HttpContext http, string keyId, DeployedApp app, CancellationToken cancel)
    {
        var arn = AppNames.Arn(services.Account, app.Manifest.FunctionName);
        var signer = rootKeys.Secret(keyId) is { } secret ? AccessKeyOwner.Root(secret)
            : await services.FindAsync(keyId, cancel) ?? throw ErrorOf(KeySecret.Unknown(keyId));
        var caller = signer.From(http, services.Account, time).Requester;
        return await services.MayInvokeAsync(caller, new(app.Manifest.FunctionName), Action, cancel)
            ? signer
            : throw AppHttpError.Denied($"the key's user needs the permission {Action} on {arn}");
    }
}
