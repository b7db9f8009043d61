using Microsoft.Extensions.DependencyInjection;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Services.Apps;
using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Gateways.Apps;

/// <summary>The reverse proxy in front of process apps. Bodies stream in both directions, and upgrades pass through.
/// </summary>
sealed class ProcessProxy : IDisposable
{
    /// <summary>YARP needs one, but the transformers set the whole URI.</summary>
    const string Destination = "http://localhost";

    static readonly ForwarderRequestConfig RequestConfig = new()
    {
        Version = System.Net.HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        ActivityTimeout = TimeSpan.FromMinutes(10),
    };

    /// <summary>The margin lets the app's own limit expire first.</summary>
    static readonly ForwarderRequestConfig SlowConfig
        = RequestConfig with { ActivityTimeout = AppLimits.Highest.Time + TimeSpan.FromMinutes(1) };

    static readonly Unchanged FromMember = new();

    readonly ServiceProvider _yarp = new ServiceCollection().AddLogging().AddHttpForwarder().BuildServiceProvider();
    readonly ResponseCompression _compression = new();
    readonly IHttpForwarder _forwarder;
    readonly ProcessNetwork _network;
    readonly AppHosts _hosts;

    public ProcessProxy(ProcessNetwork network, AppHosts hosts)
        => (_network, _hosts, _forwarder) = (network, hosts, _yarp.GetRequiredService<IHttpForwarder>());

    /// <summary>The raw path and query, which can be passed on as they are.</summary>
    public static string TargetOf(HttpContext http) => S3Request.TargetOf(http) is var target
        && RequestHead.IsValidTarget(target) ? target
            : throw new BadHttpRequestException("the path has a character that must be percent-encoded");

    /// <summary>Serves a client that may use the app.</summary>
    /// <exception cref="AppHttpError">The app has not responded.</exception>
    public async Task ServeAsync(HttpContext http, DeployedApp app, string host)
    {
        if (TriggerPaths.IsReserved(app.Manifest, http.Request.Method, TargetOf(http)))
            throw AppHttpError.Denied("this path receives the app's triggers, and cannot be requested");
        var request = new RoutedRequest(_network, app)
        {
            Target = app.Manifest.Http.TargetOf(host),
            Affinity = app.Manifest.Http.Affinity switch
            {
                AffinityKind.Cookie => new(Affinity.ParseInstance(http.Request.Cookies[Affinity.CookieName]), null),
                AffinityKind.Address => new(null, ClientContext.PeerOf(http).SourceIp ?? ""),
                _ => null,
            },
            IsGrpc = Grpc.IsCall(http.Request),
            Notes = RequestNotes.Of(http),
        };
        if (request.IsGrpc && http.Request.Body is ClientBody body)
            body.MayPause = true;
        var transformer = new ClientTransformer(app.Manifest.Http.IsPublic && app.PasswordHash is null, _hosts, host)
        {
            Request = request,
            Compression = ResponseCompression.IsOff(http, app) ? null : _compression,
        };
        if (await ForwardAsync(http, request, transformer) is { } failure)
            throw AppHttpError.Of(failure, app.Name);
    }

    /// <summary>Serves a request that another member has admitted and routed here.</summary>
    public async Task ServeMemberAsync(HttpContext http)
    {
        var headers = http.Request.Headers;
        headers.Remove(RoutedRequest.AppHeader, out var named);
        if (named.ToString().Split(' ') is not [var name, var serial, .. var rest]
            || _network.Directory.Find(name) is not { } app || serial != $"{app.Serial}")
        {
            new ProcessFailure(CallOutcome.Unavailable, "the member does not know the app").WriteTo(http.Response);
            return;
        }
        HttpSpans.NameApp(app.Name);
        var request = new RoutedRequest(_network, app)
        {
            IsForwarded = true,
            Instance = headers.Remove(RoutedRequest.InstanceHeader, out var number)
                ? Affinity.ParseInstance(number) : null,
            Target = rest is [var target] ? ServiceTargets.Parse(target) : null,
            IsEvent = headers.ContainsKey(ProxyHeaders.Event),
            IsGrpc = Grpc.IsCall(http.Request),
        };
        (await ForwardAsync(http, request, FromMember))?.WriteTo(http.Response);
    }

    public void Dispose() => _yarp.Dispose();

    /// <returns>Null unless the client still waits for a response. YARP aborts one that fails halfway.</returns>
    async ValueTask<ProcessFailure?> ForwardAsync(
        HttpContext http, RoutedRequest request, HttpTransformer transformer)
    {
        using var client = new HttpMessageInvoker(request);
        var isSlow = request.IsEvent || request.TimeLimit >= RequestConfig.ActivityTimeout;
        var error = await _forwarder.SendAsync(
            http, Destination, client, isSlow ? SlowConfig : RequestConfig, transformer);
        if (error == ForwarderError.None || http.Response.HasStarted || http.RequestAborted.IsCancellationRequested)
            return null;
        var cause = http.Features.Get<IForwarderErrorFeature>()!.Exception!;
        return error switch
        {
            ForwarderError.RequestBodyClient when !request.IsForwarded
                => throw new BadHttpRequestException("the request body was incomplete", http.Response.StatusCode),
            ForwarderError.RequestCreation => throw new BadHttpRequestException(cause.Message),
            ForwarderError.UpgradeResponseClient when http.Request.Headers.Upgrade.Count > 0
                => new ProcessFailure(CallOutcome.TooManyRequests, cause.Message),
            ForwarderError.ResponseHeaders or ForwarderError.UpgradeResponseClient
                => new ProcessFailure(CallOutcome.BadAnswer, cause.Message),
            _ => request.Failure ?? ProcessFailure.Of(cause),
        };
    }

    sealed class Unchanged : StreamingTransformer
    {
        public override async ValueTask TransformRequestAsync(
            HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
            CancellationToken cancellationToken)
        {
            await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
            proxyRequest.RequestUri = RequestHead.UriOf(S3Request.TargetOf(httpContext));
            proxyRequest.Headers.Remove("Expect");
            HttpSpans.Propagate(proxyRequest.Headers);
        }
    }
}
