using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The request pipeline of the admin port: error responses, authentication and route mapping.</summary>
sealed class AdminPipeline(
    NodeToken token, bool allowWrite, bool hasCluster, bool isOpenToOthers, TimeProvider time, ILogger log)
{
    readonly Lock _gate = new();
    AdminGuard? _guard;

    /// <summary>Throws unless the id and secret are a valid access key. Null if no route accepts keys.</summary>
    public Func<HttpContext, string, string, Task>? AdmitKey { get; init; }

    /// <summary>Null if this process has no service table.</summary>
    public AdminTokenGuard? IssuedTokens { get; init; }

    AdminGuard Guard
    {
        get
        {
            lock (_gate)
            {
                return _guard?.Token == token.Value ? _guard
                    : _guard = new(token.Value, allowWrite, hasCluster, time, IssuedTokens);
            }
        }
    }

    /// <summary>Adds the middleware. Call it before mapping any route.</summary>
    public void UseMiddleware(WebApplication app)
    {
        app.Use(HandleErrorsAsync);
        app.UseRouting();
        app.Use(CheckCallerAsync);
    }

    /// <summary>The whole pipeline, for a server without the routing middleware. Its only path parameter is a
    /// final <c>{id}</c>.</summary>
    /// <param name="rest">Handles the requests that match no route.</param>
    /// <param name="page">Handles those of them outside <c>/api</c>, without authentication.</param>
    public RequestDelegate Handler(
        IEnumerable<AdminHandler> handlers, RequestDelegate rest, RequestDelegate? page = null)
    {
        var endpoints = handlers.ToDictionary(
            static one => (one.Route.Method, one.Route.Path), static one => new Endpoint(one.Handle, new(one), null));
        return http => HandleErrorsAsync(http, _ =>
        {
            var path = $"{http.Request.Path}".TrimEnd('/');
            var last = path.LastIndexOf('/') + 1;
            if (!endpoints.TryGetValue((http.Request.Method, path), out var endpoint)
                && endpoints.TryGetValue((http.Request.Method, path[..last] + "{id}"), out endpoint))
                http.Request.RouteValues["id"] = path[last..];
            if (endpoint is null && page is not null && !http.Request.Path.StartsWithSegments("/api"))
                endpoint = new(page, new(new AllowAnonymousAttribute()), null);
            http.SetEndpoint(endpoint);
            return CheckCallerAsync(http, endpoint?.RequestDelegate ?? rest);
        });
    }

    /// <summary>Maps the palettes, the session routes and a fallback for the rest of <c>/api</c>.</summary>
    /// <param name="app">Receives the routes.</param>
    /// <param name="dashboardUrl">Base URL for dashboard links.</param>
    /// <param name="palettes">The routes.</param>
    /// <param name="others">Routes outside the palettes.</param>
    /// <param name="rest">The fallback; null responds with 404.</param>
    public void Map(
        IEndpointRouteBuilder app, string dashboardUrl, IReadOnlyList<ICommandPalette> palettes,
        IReadOnlyList<AdminHandler> others, RequestDelegate? rest = null)
    {
        AdminHandler[] handlers =
        [
            .. others,
            .. palettes.SelectMany(palette => palette.Handlers.Select(one => one with { Palette = palette.Name })),
            NodeRoutes.ListPalettes.Handle(_ => new ItemList<PaletteView>([.. palettes.Select(ViewOf)])),
            .. SessionHandlers(dashboardUrl, isHolder: false),
        ];
        foreach (var handler in handlers)
            app.MapMethods(handler.Route.Path, [handler.Route.Method], handler.Handle).WithMetadata(handler);
        // Commands tell a member from a holder by the routes that it lacks, whatever their token's scope.
        app.Map("/api/{**rest}", rest ?? NoRouteAsync).WithMetadata(AdminRight.ReadOrDeploy);
    }

    /// <param name="dashboardUrl">Base URL for dashboard links.</param>
    public AdminHandler[] SessionHandlers(string dashboardUrl, bool isHolder) =>
    [
        SessionRoutes.Open.Handle(OpenSessionAsync),
        SessionRoutes.Get.Handle(
            async http => await Guard.SessionAsync(http) with { IsHolder = isHolder ? true : null }),
        SessionRoutes.Close.Handle(http => Guard.CloseSession(http)),
        SessionRoutes.CreateLink.Handle(http => IssueTokenAsync(http, dashboardUrl)),
    ];

    PaletteView ViewOf(ICommandPalette palette) => new(palette.Name,
    [
        .. palette.Handlers.Select(static one => one.Route).Select(route => new PaletteCommandView(
            route.Commands, route.Method, route.Path, allowWrite || route.Right.GuardedChange is null)),
    ]);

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

    /// <summary>Checks the right of the matched endpoint rather than of the path, because routing accepts more
    /// spellings of a path than a text comparison would. Unmatched requests need authentication too.</summary>
    async Task CheckCallerAsync(HttpContext http, RequestDelegate next)
    {
        AdminAudit.Describe(http);
        var right = AdminHandler.RightOf(http);
        var key = AdmitKey is null ? null : Guard.KeyIn(http);
        // As with MQTT, an access key works under any host name. Some clients send it only after a challenge.
        var isForOthers = right.AcceptsAnyHost || key is not null
            || (AdmitKey is not null && AdminGuard.NeedsBasicChallenge(http));
        if (!isOpenToOthers || !isForOthers)
            AdminGuard.CheckHost(http);
        if (key is var (id, secret))
            await AdmitKey!(http, id, secret);
        else if (right == AdminRight.Probe && AdminGuard.IsStranger(http) && http.Request.Headers.Authorization is [_])
            await Guard.CheckCallerAsync(http);
        else if (!right.IsAnonymous && http.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is null)
        {
            await Guard.CheckCallerAsync(http);
            (http.Request.Body as ClientBody)?.DrainsAll = true;
        }
        AdminHandler.Of(http)?.RequireFeature?.Invoke();
        if (!allowWrite && right.GuardedChange is { } change)
            throw AdminException.WriteDisabled(change);
        // A rotation may end the credentials of its own request, which must still get its report.
        var caller = AdminHandler.Of(http)?.Route == AccountRoutes.Rotate ? null : http.Features.Get<AdminCaller>();
        await (caller?.Token is { } issued ? IssuedTokens!.WhileValidAsync(http, issued.Hash, next)
            : caller is null || caller == AdminCaller.Socket ? next(http) : token.UntilReplacedAsync(http, next));
    }

    async Task<SessionView> OpenSessionAsync(HttpContext http)
    {
        var request = await SessionRoutes.Open.ReadAsync(http);
        if (request?.Token is not { } token)
            throw AdminException.BadRequest("the body must be {\"token\":\"..\"}");
        if (IssuedTokens is not null && AdminToken.IsWellFormed(token.Trim()))
        {
            await IssuedTokens.AdmitSecretAsync(http, token.Trim());
            return Guard.OpenSession(http, AdminCaller.Of(http));
        }
        return await Guard.TryOpenSessionAsync(http, token)
            ?? throw new AdminException(401, AdminErrors.Denied,
                "the dashboard token is invalid, expired or already used",
                "`quil dashboard` prints a new address");
    }

    async Task<DashboardLinkView> IssueTokenAsync(HttpContext http, string localUrl)
    {
        var dashboardUrl = http.Request.IsHttps ? $"https://{http.Request.Host}" : localUrl;
        var caller = AdminCaller.Of(http);
        var (token, expires) = caller.Token is { } issuer
            ? (await IssuedTokens!.IssueLinkAsync(issuer, http.RequestAborted),
                time.GetUtcNow() + DashboardLinks.Lifetime)
            : Guard.Tokens.Issue(caller);
        return new DashboardLinkView(
            $"{dashboardUrl}/#token={token}", token, new Instant(expires.UtcTicks));
    }

    static Task NoRouteAsync(HttpContext http)
        => throw AdminException.NotFound($"no route {http.Request.Method} {http.Request.Path}");
}
