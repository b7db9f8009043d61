using System.Buffers;
using System.Diagnostics;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.Metrics;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>The apps of a node, as the gateway uses them.</summary>
/// <param name="IsCompleteAsync">Whether an app that the directory lacks is known not to exist.</param>
sealed record ServedApps(
    AppDirectory Directory, Func<ValueTask<bool>> IsCompleteAsync, Func<InvokeApp, Task<AppCallResult>> InvokeAsync);

/// <summary>Handles the requests on the apps' port: finds the app by host name, authenticates the client of a private
/// app, and responds with a static file, the output of the app's code or the response of its process.</summary>
sealed class AppGateway(ServedApps apps, AppHosts hosts, PrivateAppGuard guard, SiteServer sites, ILogger log)
{
    const int LabelCharsMax = 200;

    /// <summary>An app's half holds the largest bodies of the 16 calls that it runs at once by default.</summary>
    public BodyBudget Bodies { get; init; } = new(256 << 20);

    /// <summary>Counts the requests that run no code. Calls have their own metrics.</summary>
    public GatewayMetrics? Metrics { get; init; }

    /// <summary>Adds those requests to the counters of their app.</summary>
    public Func<DirectResponse, ValueTask> RecordAsync { get; init; } = static _ => default;

    /// <summary>See <see cref="ProcessProxy.ServeAsync"/>.</summary>
    public Func<HttpContext, DeployedApp, string, Task> ProxyAsync { get; init; }
        = static (_, _, _) => throw AppHttpError.Unavailable("this node cannot reach process apps");

    /// <summary>Counts a response of a process, by its status and duration.</summary>
    public Action<DeployedApp, int, TimeSpan>? RecordProxied { get; init; }

    public async Task HandleAsync(HttpContext http)
    {
        var started = Stopwatch.GetTimestamp();
        var body = HttpEvent.HasBody(http.Request) ? ClientBody.Attach(http, ClientBody.SilenceMax) : null;
        DeployedApp? app = null;
        AppHttpError? error = null;
        var isProxied = false;
        try
        {
            // HttpRequest.Host would decode an international name, which manifests hold in ASCII.
            var host = new HostString(http.Request.Headers.Host.ToString()).Host;
            app = hosts.Find(apps.Directory, host) ?? await FindAgainAsync(host);
            HttpSpans.NameApp(app.Name);
            RequestNotes.Of(http)?.App = app;
            if (app.Manifest.Function is { UrlCreatedAt: null })
                throw new AppHttpError(404, "NoSuchApp", "the function has no URL; call CreateFunctionUrlConfig");
            if (HostRedirects.Find(app, host) is { } target)
                Redirect(http, target);
            else if (!app.TakesVisitors)
                await AppHttpError.Closed(app).SendAsync(http, app);
            else if (app.Manifest.Process is null || app.Manifest is { Process.HasWeb: false, Site: not null })
                await ServeAsync(http, app, host);
            else
                isProxied = await ServeProcessAsync(http, app, host);
        }
        catch (Exception e) when (e is ConnectionResetException || http.RequestAborted.IsCancellationRequested)
        {
            http.Abort();
        }
        catch (Exception exception)
        {
            error = AppHttpError.From(exception) ?? Report(http, exception);
            await error.SendAsync(http, app);
        }
        if (body is not null)
            await body.FinishAsync();
        if (isProxied)
            RecordProxied?.Invoke(app!, http.Response.StatusCode, Stopwatch.GetElapsedTime(started));
        if (isProxied || http.Response.Headers.ContainsKey(AppHttpError.CallHeader))
            return;
        Count(http, Stopwatch.GetElapsedTime(started));
        if (app is not null && (http.Response.HasStarted || !http.RequestAborted.IsCancellationRequested))
        {
            await RecordAsync(new(app, $"{http.Request.Method} {http.Request.Path.Value}", http.Response.StatusCode,
                http.Response.Headers[AppHttpError.CodeHeader])
            { Cause = error?.Cause });
        }
    }

    static void Redirect(HttpContext http, string target)
    {
        var port = new HostString(http.Request.Headers.Host.ToString()).Port;
        var isSecure = ClientContext.PeerOf(http).IsSecure == true;
        http.Response.Redirect(HostRedirects.LocationOf(target, isSecure, port, ProcessProxy.TargetOf(http)),
            permanent: true, preserveMethod: true);
        // Browsers would otherwise keep a mistake for ever.
        http.Response.Headers.CacheControl = "private, max-age=3600";
    }

    void Count(HttpContext http, TimeSpan duration)
    {
        var operation = http.Response.Headers.ContainsKey(AppHttpError.CodeHeader) ? "Refused"
            : http.RequestAborted.IsCancellationRequested ? "Aborted"
            : http.Response.StatusCode == StatusCodes.Status308PermanentRedirect ? "Redirect" : "GetFile";
        Metrics?.Request("apps", operation, http.Response.StatusCode, duration.TotalSeconds);
    }

    async Task<DeployedApp> FindAgainAsync(string host)
    {
        var isComplete = await apps.IsCompleteAsync();
        return hosts.Find(apps.Directory, host) ?? throw (isComplete
            ? new AppHttpError(404, "NoSuchApp",
                $"no app is served at '{host}'; use {hosts.HostOf("NAME")} or a name in the app's http.hosts")
            : AppHttpError.Unavailable("this node has not read the list of apps yet; try again"));
    }

    async Task ServeAsync(HttpContext http, DeployedApp app, string host)
    {
        if (Upgrades.IsOverHttp2(http))
            throw new BadHttpRequestException("only a process app can accept a WebSocket");
        using var memory = Bodies.Open(app.Serial);
        GuestMessage? request = PrivateAppGuard.Admits(http, app) ? null : await guard.ReadAsync(http, app, memory);
        var (method, path) = (http.Request.Method, http.Request.Path.Value ?? "");
        var isForSite = !SitePaths.IsForCode(app.Manifest, method, path);
        if (isForSite && await sites.TryServeAsync(http, app, path))
            return;
        if (app.Manifest.Main is null)
        {
            if (!await sites.TryServeNotFoundAsync(http, app))
                await new AppHttpError(404, "NotFound", "the site has no such file").SendAsync(http);
            return;
        }
        request ??= await HttpEvent.ReadAsync(http, isPublic: true, memory);
        if (await InvokeAsync(http, app, request.Value, path) is not { } response)
            return;
        memory.Add(response.Body.Length);
        WriteHead(http.Response, response, host);
        if (!isForSite || response is not { Status: 404, ContentLength: null or 0 }
            || !await sites.TryServeNotFoundAsync(http, app))
        {
            await ResponseBody.SendAsync(http, ResponseCompression.IsOff(http, app) ? response.Body
                : ResponseCompression.Apply(http, response.Body));
        }
    }

    /// <returns>Whether the process has responded, rather than the site or nobody.</returns>
    async Task<bool> ServeProcessAsync(HttpContext http, DeployedApp app, string host)
    {
        var (request, response) = (http.Request, http.Response);
        using var memory = PrivateAppGuard.Admits(http, app) ? null : Bodies.Open(app.Serial);
        if (memory is not null && await guard.ReadAsync(http, app, memory) is { } signed)
            request.Body = PipeReader.Create(new ReadOnlySequence<byte>(signed.Body)).AsStream();
        var path = request.Path.Value ?? "";
        var isForSite = app.Manifest.Site is not null && !Upgrades.IsRequested(http)
            && app.Manifest.Http.TargetOf(host) is null && !SitePaths.IsForCode(app.Manifest, request.Method, path);
        if (isForSite && await sites.TryServeAsync(http, app, path))
            return false;
        await ProxyAsync(http, app, host);
        if (isForSite && response is { StatusCode: 404, HasStarted: false, ContentLength: null or 0 })
            await sites.TryServeNotFoundAsync(http, app);
        return response.HasStarted || !http.RequestAborted.IsCancellationRequested;
    }

    /// <returns>Null if the call failed, and the error has been sent.</returns>
    async Task<GuestResponse?> InvokeAsync(HttpContext http, DeployedApp app, GuestMessage request, string path)
    {
        var (method, response) = (http.Request.Method, default(GuestResponse));
        // The query is not logged, because it often contains tokens.
        var label = $"{method} {path}";
        var result = await apps.InvokeAsync(new InvokeApp(app, request)
        {
            Label = label[..Math.Min(label.Length, LabelCharsMax)],
            AllowsEarlyOutput = true,
            CheckOutput = output => response = new GuestResponse(output, isHead: method == "HEAD"),
            StatusOf = _ => response!.Status,
        });
        RequestNotes.Of(http)?.EndWait(result.Duration);
        if (!result.IsOk)
        {
            await AppHttpError.Of(result.Outcome, app.Name, result.CallId).SendAsync(http, app);
            return null;
        }
        http.Response.Headers[AppHttpError.CallHeader] = result.CallId;
        return response;
    }

    void WriteHead(HttpResponse target, GuestResponse response, string host)
    {
        (target.StatusCode, target.ContentLength) = (response.Status, response.ContentLength);
        foreach (var (name, given) in response.Headers)
        {
            if ((name == "set-cookie" ? CookieRules.ForClient(given, hosts.SharesDomain(host)) : given) is { } value)
                target.Headers.Append(name, value);
        }
    }

    AppHttpError Report(HttpContext http, Exception exception)
    {
        Log.RequestFailed(log, http.TraceIdentifier, exception);
        return new AppHttpError(500, "InternalError", $"the node failed; search its log for {http.TraceIdentifier}");
    }
}
