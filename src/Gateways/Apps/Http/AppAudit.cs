using QuilActors.Actors.Audit;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.Apps;

/// <summary>Records the requests that the node refuses on the apps' port. What an app answers is in its own log.
/// </summary>
static class AppAudit
{
    public static async Task RecordAsync(AuditTrail? trail, HttpContext http, RequestDelegate next)
    {
        await next(http);
        if (http.Response.StatusCode != 403 || http.Response.Headers[AppHttpError.CodeHeader] is not [{ } code])
            return;
        var audit = AuditedRequest.Begin(http, trail, "");
        audit.Describe("lambda:InvokeFunctionUrl", $"{http.Request.Headers.Host}");
        audit.Error = code;
        if (S3Request.Read(http, [], out _) is { } request)
            audit.AccessKeyId = Authenticator.ClaimOf(request.Signed, request.Query)?.AccessKeyId;
        await audit.FinishAsync();
    }
}
