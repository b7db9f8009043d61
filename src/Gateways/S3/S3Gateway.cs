using System.Security.Cryptography;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.Services;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>The S3 gateway: limits, admission control, authentication, then one operation on the object store. It keeps
/// only counters between requests.</summary>
sealed class S3Gateway
{
    /// <summary>Where the relays of private spaces answer.</summary>
    internal const string SpacesPath = "/.quil/spaces";

    /// <summary>The account of anonymous requests.</summary>
    const string Nobody = "";

    /// <summary>Headers of every answer.</summary>
    static readonly HashSet<string> _common = new(
        ["x-amz-request-id", "x-amz-id-2", "server", "vary", S3Consistency.AgeHeader],
        StringComparer.OrdinalIgnoreCase);

    readonly S3Settings _settings;
    readonly FilesClient _files;
    readonly IAccessKeys _keys;
    readonly TimeProvider _time;
    readonly GatewayMetrics _metrics;
    readonly ILogger _log;
    readonly Admission _reads;
    readonly Admission _writes;

    /// <summary>Anonymous requests have their own queue, and so do those whose body is read before authorisation.
    /// Neither can starve signed requests, and the latter cannot starve the readers of a public bucket.</summary>
    readonly Admission _anonymous;
    readonly Admission _beforeAuthorization;
    readonly S3Authentication _authentication;
    readonly S3Operations _operations;
    ServiceGateway? _others;
    RequestDelegate? _serve;

    /// <param name="settings">Region, domains, limits.</param>
    /// <param name="files">The object store.</param>
    /// <param name="keys">The root access keys.</param>
    /// <param name="isLagging">True while the newest frame is over two slots old.</param>
    /// <param name="time">The server's clock.</param>
    /// <param name="metrics">Where requests are counted.</param>
    /// <param name="log">Gets internal errors.</param>
    public S3Gateway(
        S3Settings settings, FilesClient files, IAccessKeys keys, Func<bool> isLagging, TimeProvider time,
        GatewayMetrics metrics, ILogger<S3Gateway> log)
    {
        (_settings, _files, _keys, _time, _metrics, _log) = (settings, files, keys, time, metrics, log);
        _reads = new Admission(settings.Limits, isLagging, time);
        _writes = new Admission(settings.WriteLimits, isLagging, time);
        _anonymous = new Admission(settings.Limits, isLagging, time);
        _beforeAuthorization = new Admission(settings.Limits, isLagging, time);
        _authentication = new S3Authentication(settings, keys, () => Services);
        var buffers = new BlockBuffers(settings.Limits.BodyBlocksMax, time);
        _operations = new S3Operations(settings, files, new BlockWriter(files, buffers, time),
            new KeepAliveResponse(settings.WordEvery, time), () => Services);
    }

    /// <summary>The services that share this port, which also hold users' access keys; null for none.</summary>
    public ServicesClient? Services { get; init; }

    /// <inheritdoc cref="ServiceGateway.Lambda"/>
    internal Func<LambdaRequest, Task>? Lambda { get; set; }

    /// <summary>Answers the requests under <see cref="SpacesPath"/>.</summary>
    internal RequestDelegate? Spaces { get; set; }

    /// <summary>Configures the listener: 32 KiB of headers, no limit on body size or rate, a 60 s idle timeout and
    /// UTF-8 response headers.</summary>
    public static void Configure(KestrelServerOptions options)
    {
        options.AddServerHeader = false;
        options.Limits.MaxRequestHeadersTotalSize = 32 * 1024;
        options.Limits.MaxRequestLineSize = 16 * 1024;
        options.Limits.MaxRequestBodySize = null;
        // What the server reads ahead for each client.
        options.Limits.MaxRequestBufferSize = 64 * 1024;
        // Slow connections are allowed; ClientBody ends idle ones.
        options.Limits.MinRequestBodyDataRate = null;
        options.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(60);
        options.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(60);
        options.ResponseHeaderEncodingSelector = static _ => HeaderEncoding.Instance;
    }

    /// <summary>Answers one request. Throws only where the connection is gone.</summary>
    public Task HandleAsync(HttpContext http) => Spaces is { } spaces && IsForSpaces(http) ? spaces(http)
        : (_serve ??= HttpSpans.Around("aws", ServeAsync))(http);

    /// <summary>Why a presigned URL would not let the request's client put an object; null if it would.</summary>
    /// <exception cref="Refusal">The node cannot tell now.</exception>
    internal async Task<string?> RefusalOfPutAsync(HttpContext http, string url, string bucket, string key)
    {
        // Other parameters would select another operation, such as PutObjectTagging.
        if (S3Request.OfPutLink(http, url, _settings.Domains) is not { } link
            || (link.Bucket, link.Key) != (bucket, key)
            || !link.Query.Keys.All(static name => name.StartsWith("x-", StringComparison.OrdinalIgnoreCase)
                || name is SignatureV2.KeyItem or "Signature" or "Expires"))
            return $"it is not a presigned URL for a PUT of the key {key} in the bucket {bucket}";
        link = link with { Now = Now(), Account = Services?.Account.Number ?? "" };
        try
        {
            var (refused, user, _) = await _authentication.CheckAsync(
                link, Services is null ? null : Authenticator.ClaimOf(link.Signed, link.Query));
            if (refused is null)
                await _operations.Rights.AdmitAsync(link with { User = user }, "PutObject");
            return refused?.Message;
        }
        catch (S3Exception failed)
        {
            return failed.Error.Status < StatusCodes.Status500InternalServerError ? failed.Error.Message
                : throw new Refusal(Refusal.Unavailable, failed.Error.Message);
        }
    }

    /// <summary>No bucket has that name. If the host names a bucket, the path is an ordinary key.</summary>
    bool IsForSpaces(HttpContext http) => http.Request.Path.StartsWithSegments(SpacesPath, StringComparison.Ordinal)
        && http.Features.Get<HostOrigin>() is null
        && S3Request.Read(http, _settings.Domains, out _) is { Bucket: ".quil" };

    async Task ServeAsync(HttpContext http)
    {
        var started = _time.GetTimestamp();
        var requestId = RandomNumberGenerator.GetHexString(16);
        http.Response.Headers["x-amz-request-id"] = requestId;
        http.Response.Headers["x-amz-id-2"] = requestId;
        http.Response.Headers.Server = "QuilActors";
        var operation = "Unknown";
        var audit = AuditedRequest.Begin(http, Services?.Audit, requestId);
        var body = ClientBody.Attach(http, _settings.SilenceMax, _settings.AnswerMax);
        try
        {
            var request = S3Request.Read(http, _settings.Domains, out var unreadable);
            if (request is null)
                throw new S3Exception(unreadable!);
            request = request with { Aborted = body.Patience, Now = Now(), Account = Services?.Account.Number ?? "" };
            if (HttpMethods.IsOptions(request.Method))
            {
                operation = "Preflight";
                Describe(request, operation, AuditKinds.Data);
                using var turn = await EnterAsync(_anonymous, Nobody, request);
                await _operations.Cors.PreflightAsync(request);
                return;
            }
            var claim = Services is null ? null : Authenticator.ClaimOf(request.Signed, request.Query);
            audit.AccessKeyId = claim?.AccessKeyId;
            _authentication.RequireKeyOfOrigin(request, claim);
            if (claim is not null && ServiceGateway.Serves(claim.Scope.Service))
            {
                operation = null;
                await LazyInitializer.EnsureInitialized(
                    ref _others, () => new(Services!, _keys, _time, _metrics, _log) { Lambda = Lambda })
                    .HandleAsync(request, claim, requestId);
                return;
            }
            request = S3Control.Resolve(request);
            var found = S3Router.Find(request);
            operation = found.Name;
            Describe(request, operation);
            if (found.Name == S3Forms.Operation && http.Features.Get<HostOrigin>() is not null)
                throw new S3Exception(S3Error.Denied("an app on a host cannot post forms here; use PutObject"));
            await (found.Name == S3Forms.Operation ? RunFormAsync(request, found)
                : Authenticator.IsSigned(request.Signed, request.Query) ? RunSignedAsync(request, found, claim)
                : RunUnsignedAsync(request with { IsAnonymous = true }, found));
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            operation = "Aborted";
        }
        catch (Exception exception)
        {
            await AnswerAsync(http, exception, requestId);
        }
        finally
        {
            await audit.FinishAsync();
            await body.FinishAsync();
            if (operation is not null)
                _metrics.Request("s3", operation, http.Response.StatusCode, _time.GetElapsedTime(started).TotalSeconds);
        }
    }

    async Task RunSignedAsync(S3Request request, S3Operation found, Claim? claim)
    {
        var (refused, user, signed) = await _authentication.CheckAsync(request, claim);
        request = request with { User = user };
        var audit = AuditedRequest.Of(request.Http);
        if (refused is not null)
        {
            audit.IsDenied = true;
            if (S3Cors.IsOfPage(request))
            {
                using var turn = await EnterAsync(_anonymous, Nobody, request);
                await _operations.Cors.AllowAsync(request);
            }
            throw new S3Exception(S3Error.From(refused));
        }
        (audit.User, audit.AccessKeyId) = (user?.User ?? Call.Root, signed!.AccessKeyId);
        // Slow uploads must not starve reads.
        var admission = request.Method is "GET" or "HEAD" ? _reads : _writes;
        using var pass = await EnterAsync(admission, signed.AccessKeyId, request);
        await _operations.Cors.AllowAsync(request);
        request = await S3Consistency.AsAskedAsync(request, found.Name, _files);
        request = await _operations.Rights.AdmitAsync(request.WithHeadersOfUrl(), found.Name);
        await RunAsync(found, request, signed);
    }

    async Task RunUnsignedAsync(S3Request request, S3Operation found)
    {
        var unsigned = Authenticator.Unsigned(request.Signed)
            ?? throw new S3Exception(S3Error.Denied("the request is not signed"));
        using var turn = await EnterAsync(_anonymous, Nobody, request);
        await _operations.Cors.AllowAsync(request);
        request = await _operations.Rights.AdmitAsync(request, found.Name);
        if (request.Method is "GET" or "HEAD")
        {
            await RunAsync(found, request, unsigned);
            return;
        }
        turn.Dispose();
        using var pass = await EnterAsync(
            found.Name == "DeleteObjects" ? _beforeAuthorization : _writes, Nobody, request);
        await RunAsync(found, request, unsigned);
    }

    async Task RunFormAsync(S3Request request, S3Operation found)
    {
        using var turn = await EnterAsync(_beforeAuthorization, Nobody, request);
        await _operations.Cors.AllowAsync(request);
        var form = await ReadFormAsync(request);
        var (keyId, user) = await _authentication.CheckFormAsync(form.Fields, request.Aborted);
        request = request with { User = user, IsAnonymous = keyId is null };
        var audit = AuditedRequest.Of(request.Http);
        (audit.User, audit.AccessKeyId) = (keyId is null ? null : user?.User ?? Call.Root, keyId);
        request = S3Forms.Translate(request, form, keyId is not null);
        Describe(request, found.Name);
        request = await _operations.Rights.AdmitAsync(request, found.Name);
        turn.Dispose();
        var signed = new Authenticated(keyId ?? Nobody, default, PayloadMode.Unsigned, "", null);
        using var pass = await EnterAsync(_writes, signed.AccessKeyId, request);
        await RunAsync(found, request, signed);
    }

    static void Describe(S3Request request, string operation, string? kind = null)
    {
        var resource = request.Key.Length == 0 ? request.Bucket : $"{request.Bucket}/{request.Key}";
        if (request.Item("versionId") is { Length: > 0 } version)
            resource += $" versionId={version}";
        if (operation is "CopyObject" or "UploadPartCopy")
            resource += $" source={request.WithHeadersOfUrl().Signed.Header(S3Copies.SourceHeader)}";
        AuditedRequest.Of(request.Http).Describe("s3:" + S3Rights.ApiNameOf(operation, request), resource, kind);
    }

    Task RunAsync(S3Operation operation, S3Request request, Authenticated signed)
    {
        CommonHeaders.Check(request);
        return operation.Run(_operations, request, signed);
    }

    /// <summary>Unlike the file, the fields before it must arrive within a time limit.</summary>
    async Task<PostedForm> ReadFormAsync(S3Request request)
    {
        using var limit = new CancellationTokenSource(_settings.SilenceMax, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, request.Aborted);
        try
        {
            return await PostedForm.ReadAsync(request.Http.Request, either.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new S3Exception(new S3Error("RequestTimeout", 400, "the fields of the form took too long"));
        }
    }

    static async Task<IDisposable> EnterAsync(Admission admission, string account, S3Request request)
        => await admission.EnterAsync(account == Nobody ? Nobody : request.User?.RoleId ?? account, request.Aborted)
            ?? throw new S3Exception(S3Error.SlowDown("too many requests are waiting; try again"));

    Instant Now() => new(_time.GetUtcNow().UtcTicks);

    async Task AnswerAsync(HttpContext http, Exception exception, string requestId)
    {
        var error = S3Error.From(exception);
        if (error is null)
        {
            Log.RequestFailed(_log, requestId, exception);
            error = new S3Error("InternalError", 500, "the node failed; its log has the request id");
        }
        AuditedRequest.Of(http).Error = error.Code;
        if (http.Response.HasStarted)
        {
            // The status was already sent, so only aborting the connection can signal an incomplete body.
            http.Abort();
            return;
        }
        RemoveObject(http.Response);
        foreach (var (name, value) in error.Headers)
            http.Response.Headers[name] = value;
        if (error.RetryAfterSeconds > 0)
            http.Response.Headers.RetryAfter = error.RetryAfterSeconds.ToString(
                System.Globalization.CultureInfo.InvariantCulture);
        if (error.Status == StatusCodes.Status304NotModified)
            http.Response.StatusCode = error.Status;
        else
            await S3Xml.SendAsync(http, S3Xml.Error(http, error), error.Status);
    }

    /// <summary>Removes the object's headers (type, encoding, metadata) from an error response.</summary>
    static void RemoveObject(HttpResponse response)
    {
        foreach (var name in response.Headers.Keys.Where(name => !_common.Contains(name)
            && !name.StartsWith("access-control-", StringComparison.OrdinalIgnoreCase)).ToArray())
            response.Headers.Remove(name);
    }
}
