using QuilActors.Actors.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services.Apps;
using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Gateways.Apps;

/// <summary>Middleware that gives each request to an app an id, which is also its
/// <see cref="HttpContext.TraceIdentifier"/>, and records the request when it has ended.</summary>
/// <param name="log">Returns null while the node has no apps.</param>
sealed class RequestRecorder(Func<RequestLog?> log, RequestDelegate next)
{
    public async Task HandleAsync(HttpContext http)
    {
        var (notes, headers) = (new RequestNotes(), http.Request.Headers);
        var given = headers[RequestLine.IdHeader];
        http.TraceIdentifier = given is [{ } id] && RequestLine.IsValidId(id) ? id : NewId();
        // The client's own header stays as it is, since a signature may cover it.
        if (given.Count == 0)
            headers[RequestLine.IdHeader] = http.TraceIdentifier;
        http.Features.Set(notes);
        http.Response.OnStarting(OnResponding, http);
        await next(http);
        if (notes.App is { } app && log() is { } requests)
            Record(requests, app, http, notes);
    }

    /// <summary>A UUID of version 7. It is no secret, so it needs no system call for its random bits.</summary>
    static string NewId()
    {
        Span<byte> random = stackalloc byte[CallRules.IdRandomBytes];
        Random.Shared.NextBytes(random);
        return CallRules.NewId(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), random);
    }

    static Task OnResponding(object state)
    {
        var http = (HttpContext)state;
        var notes = RequestNotes.Of(http)!;
        notes.Responded = notes.Elapsed;
        http.Response.Headers.TryAdd(RequestLine.IdHeader, http.TraceIdentifier);
        return Task.CompletedTask;
    }

    static void Record(RequestLog log, DeployedApp app, HttpContext http, RequestNotes notes)
    {
        var (response, duration) = (http.Response, notes.Elapsed);
        var isStream = notes.Responded is not null && app.Manifest.Process is not null && IsStream(http);
        var status = notes.Responded is null && http.RequestAborted.IsCancellationRequested
            ? EndedRequest.Abandoned : response.StatusCode;
        var lateError = notes.LateError ?? (!isStream && IsCutShort(http, app) ? nameof(CallOutcome.RunnerLost) : null);
        var error = lateError ?? response.Headers[AppHttpError.CodeHeader];
        var isFailed = lateError is not null || (app.TakesVisitors && (status >= 500 || (status, error) is (429, { })));
        var request = new EndedRequest(http.Request.Method, S3Request.TargetOf(http), status, isFailed, notes.Wait,
            isStream ? notes.Responded!.Value : duration);
        if (log.Count(app, request) is not { } part)
            return;
        var (client, host) = (ClientContext.PeerOf(http).SourceIp, http.Request.Headers.Host.ToString());
        log.Write(app, part, new(request, duration, http.TraceIdentifier, client, host)
        {
            Server = notes.Server is { } machine ? log.NameOf(machine) : null,
            CallId = app.Manifest.Process is null ? (string?)response.Headers[AppHttpError.CallHeader] : null,
            Error = error,
        });
    }

    /// <summary>Such a response lasts for as long as its client likes, which does not make it slow.</summary>
    static bool IsStream(HttpContext http)
        => http.Response.StatusCode == StatusCodes.Status101SwitchingProtocols || Upgrades.IsOverHttp2(http)
            || (http.Response.ContentType is { } type
                && (type.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase)
                    || type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)));

    static bool IsCutShort(HttpContext http, DeployedApp app) => app.Manifest.Process is not null
        && http.Response.HasStarted
        && http.Features.Get<IForwarderErrorFeature>() is { Error: ForwarderError.ResponseBodyDestination };
}
