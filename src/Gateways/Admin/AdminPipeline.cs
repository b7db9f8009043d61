using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The request pipeline of the admin port: error responses, authentication and route mapping.</summary>
sealed class AdminPipeline(
    string token, bool allowWrite, bool hasCluster, bool isOpenToOthers, TimeProvider time, ILogger log)
{
    const int SessionBytesMax = 4096;

    readonly AdminGuard _guard = new(token, allowWrite, hasCluster, time);

    /// <summary>Throws unless the id and secret are a valid access key. Null if no route accepts keys.</summary>
    public Func<HttpContext, string, string, Task>? AdmitKey { get; init; }

    /// <summary>Adds the middleware. Call it before mapping any route.</summary>
    public void UseMiddleware(WebApplication app)
    {
        app.Use(HandleErrorsAsync);
        app.UseRouting();
        app.Use(CheckCallerAsync);
    }

    /// <summary>The whole pipeline, for a server that selects its endpoints without the routing middleware.</summary>
    public RequestDelegate Handler(Func<HttpRequest, Endpoint> route) => http => HandleErrorsAsync(http, _ =>
    {
        var endpoint = route(http.Request);
        http.SetEndpoint(endpoint);
        return CheckCallerAsync(http, endpoint.RequestDelegate!);
    });

    /// <summary>Maps the palettes, the session routes and a fallback for the rest of <c>/api</c>.</summary>
    /// <param name="app">Receives the routes.</param>
    /// <param name="dashboardUrl">Base URL for dashboard links.</param>
    /// <param name="palettes">The routes.</param>
    /// <param name="rest">The fallback; null responds with 404.</param>
    public void Map(
        IEndpointRouteBuilder app, string dashboardUrl, IReadOnlyList<ICommandPalette> palettes,
        RequestDelegate? rest = null)
    {
        foreach (var command in palettes.SelectMany(palette => palette.Commands))
            app.MapMethods("/api/v1/" + command.Route, [command.Method], command.Handler);
        app.MapGet("/api/v1/palettes", http => AdminReply.JsonAsync(http, new ItemList<PaletteView>(
            [.. palettes.Select(palette => new PaletteView(
                palette.Name, [.. palette.Commands.Select(command => command.View(allowWrite))]))]),
            AdminJson.Default.Palettes));
        app.MapPost("/api/v1/session", (RequestDelegate)OpenSessionAsync).AllowAnonymous();
        app.MapGet("/api/v1/session", SessionAsync).AllowAnonymous();
        app.MapPost("/api/v1/session/token", http => IssueTokenAsync(http, dashboardUrl));
        app.Map("/api/{**rest}", rest ?? NoRouteAsync);
    }

    async Task HandleErrorsAsync(HttpContext http, RequestDelegate next)
    {
        AdminReply.TraceId(http);
        AdminGuard.AddHeaders(http.Response);
        var body = ClientBody.Attach(http, ClientBody.SilenceMax);
        try
        {
            await next(http);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client disconnected, so no response can be sent.
        }
        catch (Exception exception)
        {
            var error = AdminException.From(exception);
            if (error is null)
            {
                Log.RequestFailed(log, AdminReply.TraceId(http), exception);
                error = new AdminException(
                    500, AdminErrors.Internal, "internal error in the node", "search the node's log for the trace id");
            }
            await AdminReply.ErrorAsync(http, error);
        }
        await body.FinishAsync();
    }

    /// <summary>Authenticates by the matched endpoint's metadata rather than by the path, because routing accepts more
    /// spellings of a path than a text comparison would. Unmatched requests need authentication too.</summary>
    async Task CheckCallerAsync(HttpContext http, RequestDelegate next)
    {
        var about = http.GetEndpoint()?.Metadata;
        var key = AdmitKey is null ? null : _guard.KeyIn(http);
        // As with MQTT, an access key works under any host name. Some clients send it only after a challenge.
        var isForOthers = about?.GetMetadata<AllowAnyHost>() is not null || key is not null
            || (AdmitKey is not null && AdminGuard.NeedsBasicChallenge(http));
        if (!isOpenToOthers || !isForOthers)
            AdminGuard.CheckHost(http);
        if (key is var (id, secret))
            await AdmitKey!(http, id, secret);
        else if (about?.GetMetadata<IAllowAnonymous>() is null)
            _guard.CheckCaller(http);
        await next(http);
    }

    async Task OpenSessionAsync(HttpContext http)
    {
        var request = await AdminReply.ReadAsync(http, AdminJson.Default.SessionRequest, SessionBytesMax);
        if (request?.Token is not { } token)
            throw AdminException.BadRequest("the body must be {\"token\":\"..\"}");
        var session = _guard.TryOpenSession(http, token)
            ?? throw new AdminException(401, AdminErrors.Denied,
                "the dashboard token is invalid, expired or already used",
                "`quil dashboard` prints a new address");
        await AdminReply.JsonAsync(http, session, AdminJson.Default.SessionView);
    }

    Task IssueTokenAsync(HttpContext http, string dashboardUrl)
    {
        var (token, expires) = _guard.Tokens.Issue();
        return AdminReply.JsonAsync(http, new DashboardLinkView(
            $"{dashboardUrl}/#token={token}", token, new Instant(expires.UtcTicks)),
            AdminJson.Default.DashboardLinkView);
    }

    Task SessionAsync(HttpContext http)
        => AdminReply.JsonAsync(http, _guard.Session(http), AdminJson.Default.SessionView);

    static Task NoRouteAsync(HttpContext http)
        => throw AdminException.NotFound($"no route {http.Request.Method} {http.Request.Path}");
}
