using System.Buffers;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Services;

/// <summary>The gateway for the services that share the S3 port. The credential scope selects the service.</summary>
sealed class ServiceGateway(
    ServicesClient services, IAccessKeys rootKeys, TimeProvider time, GatewayMetrics metrics, ILogger log)
{
    const int SmallBytesMax = 32 << 10, LargeBytesMax = 6 << 20;

    // Thousands of clients may poll. A body is buffered before its signature is checked, so few may be large.
    readonly Admission _small = new(new() { RunningMax = 4_096, RunningPerAccountMax = 2_048 }, () => false, time);
    readonly Admission _large = new(new() { RunningMax = 24, RunningPerAccountMax = 16 }, () => false, time);
    readonly Admission _code = new(new() { RunningMax = 3, RunningPerAccountMax = 2 }, () => false, time);

    // A function may run for minutes, during which it must not keep out the large requests of other services.
    readonly Admission _payloads = new(new() { RunningMax = 24, RunningPerAccountMax = 16 }, () => false, time);

    /// <summary>Runs the operations of the Lambda API; null on a node that cannot run apps.</summary>
    public Func<LambdaRequest, Task>? Lambda { get; init; }

    public static bool Serves(string service)
        => service is "sqs" or "kms" or "iam" or "sts" or "scheduler" or "lambda";

    /// <exception cref="Refusal">The body exceeds the size limit of a call.</exception>
    public static async Task<byte[]> ReadAsync(HttpRequest request, CancellationToken cancel)
        => await TryReadAsync(request, Call.InputBytesMax, cancel)
            ?? throw Input.Wrong("the request", $"at most {Call.InputBytesMax} bytes");

    /// <returns>Null if the body is too large.</returns>
    static async Task<byte[]?> TryReadAsync(HttpRequest request, int bytesMax, CancellationToken cancel)
    {
        var body = new ArrayBufferWriter<byte>((int)Math.Min(request.ContentLength ?? 0, SmallBytesMax) + 1);
        while (Math.Max(body.WrittenCount, request.ContentLength ?? 0) <= bytesMax)
        {
            var count = await request.Body.ReadAsync(body.GetMemory(), cancel);
            if (count == 0)
                return body.WrittenSpan.ToArray();
            body.Advance(count);
        }
        return null;
    }

    public async Task HandleAsync(AwsRequest request, Claim claim, string requestId)
    {
        var (http, service, started) = (request.Http, claim.Scope.Service, time.GetTimestamp());
        var (dialect, action) = (new AwsProtocol(request, service, requestId), "Unknown");
        var audit = AuditedRequest.Of(http);
        // The body is not parsed before authentication, but the JSON protocols name their action in a header.
        var target = request.Signed.Header("x-amz-target").Split('.') is [_, var named] ? named : action;
        audit.Describe($"{service}:{target}", kind: AuditKinds.Data);
        try
        {
            var signer = (await FindSignerAsync(http, claim.AccessKeyId)).From(http, services.Account, time);
            var route = service == "lambda" ? LambdaRoute.Of(request) : null;
            using var pass = await AdmissionOf(http.Request, route)
                .EnterAsync(signer.RoleId ?? claim.AccessKeyId, request.Aborted)
                ?? throw new Refusal(Refusal.Unavailable, "too many requests are waiting; try again");
            var body = route is null ? await ReadAsync(http.Request, request.Aborted)
                : await TryReadAsync(http.Request, route.BodyBytesMax, request.Aborted) ?? throw new Refusal(
                    LambdaRequest.TooLarge, $"a request for {route.Action} must be at most {route.BodyBytesMax} bytes");
            // A slow body must not carry a stolen key past its replacement.
            var key = services.Account.Keys.Current.Epoch == 0 ? signer
                : await FindSignerAsync(http, claim.AccessKeyId);
            if (Authenticator.CheckWhole(request.Signed, request.Query, claim, KeySecret.Of(key),
                Convert.ToHexStringLower(SHA256.HashData(body)), new Instant(time.GetUtcNow().UtcTicks)) is { } wrong)
                throw RefusalOf(wrong);
            audit.User = signer.User;
            if (route is null)
            {
                (action, var input) = dialect.Read(body);
                audit.Describe($"{service}:{action}");
                audit.Input = input;
                var output = await services.RunAsync(signer, service, action, request.Origin, input, request.Aborted);
                audit.Output = output;
                await dialect.AnswerAsync(action, output);
            }
            else
            {
                action = route.Action;
                audit.Describe($"{service}:{action}", Uri.UnescapeDataString(request.Signed.Path));
                audit.Input = audit.IsChange ? body : default;
                http.Response.Headers["x-amzn-requestid"] = requestId;
                await (Lambda ?? throw Refusal.UnknownAction(action))(new LambdaRequest(request, route, signer, body));
            }
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            action = "Aborted";
        }
        catch (Exception exception)
        {
            var refusal = exception switch
            {
                Refusal known => known,
                OperationCanceledException => new Refusal(Refusal.Unavailable, "no answer in time; try again"),
                IOException => new Refusal(Refusal.Invalid, exception.Message),
                _ => null,
            };
            if (refusal is null)
                Log.RequestFailed(log, requestId, exception);
            audit.Error = refusal?.Code ?? Refusal.Failed;
            action = refusal?.Code == Refusal.NoAction ? "Unknown" : action;
            await dialect.RefuseAsync(refusal ?? new(Refusal.Failed, "the node failed; its log has the request id"));
        }
        metrics.Request(service, action, http.Response.StatusCode, time.GetElapsedTime(started).TotalSeconds);
    }

    static Refusal RefusalOf(AuthFailure failure) => new(failure.Error switch
    {
        AuthError.InvalidAccessKeyId or AuthError.InvalidToken => AwsProtocol.UnknownKey,
        AuthError.ExpiredToken => AwsProtocol.ExpiredKey,
        _ => AwsProtocol.WrongSignature,
    }, failure.Message);

    Admission AdmissionOf(HttpRequest request, LambdaRoute? route)
    {
        var declared = request.Headers.TransferEncoding.Count > 0 ? long.MaxValue : request.ContentLength ?? 0;
        var bytes = Math.Min(declared, route?.BodyBytesMax ?? Call.InputBytesMax);
        return bytes <= SmallBytesMax ? _small : route is null ? _large : bytes > LargeBytesMax ? _code : _payloads;
    }

    async ValueTask<AccessKeyOwner> FindSignerAsync(HttpContext http, string keyId)
        => rootKeys.Secret(keyId) is { } secret ? AccessKeyOwner.Root(secret)
            : await services.FindAsync(keyId, http.RequestAborted, ClientContext.IsSandbox(http))
                ?? throw RefusalOf(KeySecret.Unknown(keyId));
}
