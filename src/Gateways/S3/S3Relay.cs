using System.Diagnostics;
using System.Globalization;
using Microsoft.AspNetCore.Http.Features;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.Metrics;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Gateways.S3;

/// <summary>The relay's destination: the machine that currently serves the node's S3 requests.</summary>
/// <param name="Here">The local handler, or null for another machine. It returns false if the node has just moved
/// away.</param>
/// <param name="Client">The HTTP client for the other machine.</param>
/// <param name="Address">The other machine's address, as <c>http://host:port</c>.</param>
/// <param name="Ended">Cancelled when the destination stops serving.</param>
sealed record S3Place(
    Func<HttpContext, Task<bool>>? Here, HttpMessageInvoker? Client, string Address, CancellationToken Ended)
{
    /// <summary>The client for requests to apps, which may stream in both directions at once.</summary>
    internal HttpMessageInvoker? AppClient { get => field ?? Client; init; }
}

/// <summary>Marks a relayed request that arrived on the apps' port.</summary>
sealed class AppRequestFeature;

/// <summary>A reverse proxy for a node on several machines. It forwards each S3 request unchanged, so that its
/// signature stays valid, to the machine that runs the node. Requests wait while the node moves.</summary>
/// <param name="find">Where the node runs; it waits until it runs somewhere.</param>
/// <param name="forwarder">Copies requests and answers.</param>
/// <param name="metrics">Counts forwarded requests.</param>
/// <param name="waitMax">How long a request waits for the node.</param>
sealed class S3Relay(
    Func<CancellationToken, Task<S3Place>> find, IHttpForwarder forwarder, GatewayMetrics metrics,
    TimeSpan waitMax)
{
    /// <summary>The status returned by a machine that does not run the node.</summary>
    public const int NotHere = StatusCodes.Status421MisdirectedRequest;

    /// <summary>Every response of an app's code has this header, which tells its 421 from <see cref="NotHere"/>.
    /// </summary>
    internal const string AppCallHeader = "x-quil-call";

    /// <summary>An internal header that carries the <see cref="AppRequestFeature"/>.</summary>
    const string ForApp = "x-quil-for-app";

    /// <summary>An internal header: the request had no Content-Length, which HttpClient would add.</summary>
    const string NoLength = "x-quil-no-length";

    /// <summary>An internal header with the client's scheme and address: <c>https 192.0.2.1</c>.</summary>
    const string Client = "x-quil-client";

    /// <summary>HttpClient sends bodies up to this size even if the other machine rejects the request, so they are
    /// buffered for a retry.</summary>
    const int SmallMax = 1024;

    /// <summary>The most requests that wait while the node moves.</summary>
    const int WaitingMax = 1_000;

    static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(100);

    // Longer than the other machine's timeout, so that it reports the reason.
    static readonly TimeSpan SilenceMax = ClientBody.SilenceMax + TimeSpan.FromSeconds(10);

    static readonly ForwarderRequestConfig _config = new()
    {
        Version = System.Net.HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        ActivityTimeout = 2 * SilenceMax,
    };

    static readonly ForwarderRequestConfig _appConfig
        = _config with { ActivityTimeout = AppLimits.Highest.Time + SilenceMax };

    int _waiting;

    /// <summary>Sends the relay's own errors on the apps' port, where XML would be out of place.</summary>
    internal Func<HttpContext, S3Error, Task>? RefuseAppAsync { get; init; }

    internal static bool IsForApp(HttpContext http) => http.Features.Get<AppRequestFeature>() is not null;

    /// <summary>Restores a forwarded request to what its client sent.</summary>
    public static void Restore(HttpContext http)
    {
        if (http.Request.Headers.Remove(ForApp))
            http.Features.Set(new AppRequestFeature());
        if (http.Request.Headers.Remove(NoLength))
            http.Request.ContentLength = null;
        if (http.Request.Headers.Remove(Client, out var client)
            && client.ToString().Split(' ') is [var scheme, var from])
            http.Features.Set(new RequestContext(from == "-" ? null : from, scheme == "https"));
    }

    /// <summary>Answers one request.</summary>
    public async Task HandleAsync(HttpContext http)
    {
        var started = Stopwatch.GetTimestamp();
        using var patience = new CancellationTokenSource(waitMax);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, patience.Token);
        ClientBody? body = null;
        try
        {
            while (await FindAsync(waiting.Token) is { } place)
            {
                if (http.Request.Body is MemoryStream small)
                    small.Position = 0;
                if (place.Here is not null
                    ? await place.Here(http)
                    : await TryAsync(http, place, body ??= await AttachAsync(http)))
                    return;
                await Task.Delay(PauseAfterFailure, waiting.Token);
            }
            await RefuseAsync(http, S3Error.SlowDown("too many requests are waiting; try again"));
        }
        catch (OperationCanceledException) when (!http.RequestAborted.IsCancellationRequested)
        {
            await RefuseAsync(http, S3Error.SlowDown("the node is moving to another machine; try again"));
        }
        catch (OperationCanceledException)
        {
            // The client is gone.
        }
        finally
        {
            if (body is not null)
            {
                await body.FinishAsync();
                metrics.Request(IsForApp(http) ? "apps" : "s3", "Relay", http.Response.StatusCode,
                    Stopwatch.GetElapsedTime(started).TotalSeconds);
            }
        }
    }

    /// <returns>Null if too many requests are waiting.</returns>
    async Task<S3Place?> FindAsync(CancellationToken cancel)
    {
        try
        {
            return Interlocked.Increment(ref _waiting) > WaitingMax ? null : await find(cancel);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    static async Task<ClientBody> AttachAsync(HttpContext http)
    {
        var body = ClientBody.Attach(http, SilenceMax);
        if (http.Request.ContentLength is not { } length || length > SmallMax)
        {
            body.MayPause = IsForApp(http) && Grpc.IsCall(http.Request);
            return body;
        }
        // Read even an empty body: the client may be waiting for 100 Continue.
        var small = new byte[length + 1];
        var count = await body.ReadAtLeastAsync(small, small.Length, false, http.RequestAborted);
        http.Request.Body = new MemoryStream(small, 0, count);
        return body;
    }

    /// <returns>False if the request had no effect and can be retried on another machine.</returns>
    async Task<bool> TryAsync(HttpContext http, S3Place place, ClientBody body)
    {
        var (copy, config) = (new Copy(), IsForApp(http) ? _appConfig : _config);
        var client = IsForApp(http) ? place.AppClient : place.Client;
        var error = await forwarder.SendAsync(http, place.Address, client!, config, copy, place.Ended);
        if (http.RequestAborted.IsCancellationRequested || http.Response.HasStarted
            || (error == ForwarderError.None && !copy.WasNotThere))
            return true;
        var cause = http.Features.Get<IForwarderErrorFeature>()?.Exception;
        http.Features.Set<IForwarderErrorFeature>(null);
        http.Response.Clear();
        if (copy.WasNotThere || IsRepeatable(http, body, cause))
            return false;
        await RefuseAsync(http, error == ForwarderError.RequestBodyClient
            ? new S3Error("RequestTimeout", 400, "the request body was incomplete")
            : S3Error.SlowDown("the node is moving to another machine; try again"));
        return true;
    }

    /// <summary>A write without a response may have been applied, so it is retried only if the other machine never
    /// received all of it.</summary>
    static bool IsRepeatable(HttpContext http, ClientBody body, Exception? cause)
        => HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method)
            || cause is HttpRequestException
            {
                HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError,
            }
            || (HasBody(http) && !body.WasWanted);

    static bool HasBody(HttpContext http)
        => http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true;

    async Task RefuseAsync(HttpContext http, S3Error error)
    {
        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }
        if (error.RetryAfterSeconds > 0)
            http.Response.Headers.RetryAfter = error.RetryAfterSeconds.ToString(CultureInfo.InvariantCulture);
        await (IsForApp(http) && RefuseAppAsync is not null
            ? RefuseAppAsync(http, error)
            : S3Xml.SendAsync(http, S3Xml.Error(http, error), error.Status));
    }

    /// <summary>Keeps target and headers as they are.</summary>
    sealed class Copy : StreamingTransformer
    {
        /// <summary>Headers that the forwarder would regenerate, but that a client may have signed.</summary>
        static readonly HashSet<string> _leftOut = new(
            ["traceparent", "tracestate", "baggage", "Request-Id", "Correlation-Context"],
            StringComparer.OrdinalIgnoreCase);

        static readonly UriCreationOptions _asItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };

        public bool WasNotThere { get; private set; }

        public override async ValueTask TransformRequestAsync(
            HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
            CancellationToken cancellationToken)
        {
            await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
            foreach (var (name, values) in httpContext.Request.Headers)
            {
                // The signature covers the values of a repeated header joined by commas.
                if (_leftOut.Contains(name) || (values.Count > 1 && proxyRequest.Headers.Remove(name)))
                    proxyRequest.Headers.TryAddWithoutValidation(name, string.Join(',', values.AsEnumerable()));
            }
            var (from, isSecure) = ClientContext.PeerOf(httpContext);
            proxyRequest.Headers.Remove(Client);
            proxyRequest.Headers.TryAddWithoutValidation(Client, $"{(isSecure ? "https" : "http")} {from ?? "-"}");
            proxyRequest.Headers.Remove(ForApp);
            if (IsForApp(httpContext))
                proxyRequest.Headers.TryAddWithoutValidation(ForApp, "1");
            // The other machine asks for the body only if it runs the node.
            if (HasBody(httpContext))
                proxyRequest.Headers.ExpectContinue = true;
            else if (httpContext.Request.ContentLength is null)
                proxyRequest.Headers.TryAddWithoutValidation(NoLength, "1");
            proxyRequest.RequestUri = new Uri(destinationPrefix + S3Request.TargetOf(httpContext), _asItIs);
        }

        public override ValueTask<bool> TransformResponseAsync(
            HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
        {
            WasNotThere = (int?)proxyResponse?.StatusCode == NotHere && !proxyResponse.Headers.Contains(AppCallHeader);
            return WasNotThere
                ? ValueTask.FromResult(false)
                : base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        }
    }
}
