using QuilActors.Actors.Ports;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>Takes pushes and webhooks on the apps' ports, since operators firewall the admin port. It ignores cookies.
/// </summary>
sealed class GitGateway(AdminContext context, AppPorts ports, IBuildMachine machine) : IDisposable
{
    const int UnpackedMax = 2, LookupsMax = 32;

    readonly AppPlatform _apps = context.Apps!;
    readonly AdminTokenGuard _tokens = new(context.Services!, context.Time);
    readonly SemaphoreSlim _unpacking = new(UnpackedMax), _lookups = new(LookupsMax);

    public RequestDelegate Before(RequestDelegate next) => http
        => (Has(http, AppBuildRoutes.GitPath) || Has(http, AppBuildRoutes.HookPath)) && IsOwnHost(http)
            ? AdminAudit.RecordAsync(context.Actors.Audit, http, HandleAsync) : next(http);

    public void Dispose()
    {
        _unpacking.Dispose();
        _lookups.Dispose();
    }

    static bool Has(HttpContext http, string prefix)
        => http.Request.Path.Value?.StartsWith(prefix, StringComparison.Ordinal) == true;

    /// <summary>Under its own host names, an app keeps all paths.</summary>
    bool IsOwnHost(HttpContext http)
    {
        var host = new HostString(http.Request.Headers.Host.ToString()).Host;
        return host.Equals(_apps.Domain, StringComparison.OrdinalIgnoreCase)
            || new AppHosts(_apps.Domain).Find(ports.Directory, host) is null;
    }

    async Task HandleAsync(HttpContext http)
    {
        var body = ClientBody.Attach(http, ClientBody.SilenceMax);
        AdminGuard.AddHeaders(http.Response);
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            await RouteAsync(http, http.Request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries)[1..]);
        }
        catch (Exception fault) when (!http.Response.HasStarted && AdminException.From(fault) is { } error)
        {
            // Git shows plain text to its user.
            (http.Response.StatusCode, http.Response.ContentType) = (error.Status, "text/plain; charset=utf-8");
            AuditedRequest.Of(http).Error = error.Code;
            await http.Response.WriteAsync($"{error.Message}\n{error.Hint}".TrimEnd() + '\n', http.RequestAborted);
        }
        await body.FinishAsync();
    }

    Task RouteAsync(HttpContext http, string[] path)
    {
        var app = path.ElementAtOrDefault(1)?.Split('.') is { } parts and ([_] or [_, "git"]) ? parts[0] : "";
        http.Request.RouteValues[AppRoutes.App.Name] = app;
        return (http.Request.Method, AppNames.IsValid(app) ? path : []) switch
        {
            ("POST", ["hooks", _]) => HookAsync(http, app),
            ("POST", ["git", _, GitPush.Service]) => PushAsync(http, app),
            ("GET", ["git", _, "info", "refs"]) when http.Request.Query["service"] == GitPush.Service
                => AdvertiseAsync(http, app),
            _ => throw AdminException.NotFound(
                $"no repository is stored here; you can only push to {AppBuildRoutes.GitPath}APP, in lower case"),
        };
    }

    /// <returns>False if it has asked for credentials, as it must before each push.</returns>
    async Task<bool> AdmitAsync(HttpContext http)
    {
        if (!ClientContext.PeerOf(http).IsSecure && !ClientContext.IsLoopback(http))
            throw new AdminException(403, AdminErrors.Denied, "the token would travel unencrypted; use https://");
        // A browser would keep the token, and attach it to the requests of an app's page.
        if (AdminGuard.IsBrowser(http))
            throw new AdminException(403, AdminErrors.Denied, "this address is for `git push`, not for a browser");
        http.Response.Headers.WWWAuthenticate = "Basic realm=\"quil\"";
        if (AppPassword.In(http.Request.Headers.Authorization.ToString()) is not { } secret)
        {
            http.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return false;
        }
        http.SetEndpoint(new(null, new(AdminRight.Deploy), null));
        await _tokens.AdmitSecretAsync(http, secret);
        return true;
    }

    async Task AdvertiseAsync(HttpContext http, string app)
    {
        AuditedRequest.Of(http).Describe("git push", $"app={app}", AuditKinds.Data);
        if (!await AdmitAsync(http))
            return;
        var state = await _apps.Builds.DescribeAsync(app, http.RequestAborted);
        var branches = state.Previews.Select(static one => one.Preview!.Branch).Append(state.Source?.Branch ?? "main");
        http.Response.ContentType = $"application/x-{GitPush.Service}-advertisement";
        await http.Response.Body.WriteAsync(GitPush.Advertise(branches), http.RequestAborted);
    }

    async Task PushAsync(HttpContext http, string app)
    {
        AuditedRequest.Of(http).Describe("git push", $"app={app}", AuditKinds.Change);
        if (!await AdmitAsync(http))
            return;
        var exchange = new PushExchange(_apps, new(machine, _apps.Uploads), _unpacking, http);
        await _tokens.WhileValidAsync(http, AdminCaller.Of(http).Token!.Hash, _ => exchange.RunAsync());
    }

    async Task HookAsync(HttpContext http, string app)
    {
        AuditedRequest.Of(http).Describe("webhook", $"app={app}", AuditKinds.Data);
        if (!ports.HasSources || !Webhooks.IsSigned(http.Request)
            || await FindSecretAsync(app) is not { } secret
            || !await Webhooks.IsAuthenticAsync(http.Request, secret, http.RequestAborted))
            throw new AdminException(403, AdminErrors.Denied, $"use the secret that `quil app source {app}` shows");
        await _apps.Builds.CallAsync(BuildCalls.RequestPoll(app), http.RequestAborted);
        http.Response.StatusCode = StatusCodes.Status202Accepted;
    }

    /// <summary>Anybody can cause these reads, so only a few run at once, and none waits.</summary>
    async Task<string?> FindSecretAsync(string app)
    {
        if (!await _lookups.WaitAsync(0))
            throw new AdminException(503, AdminErrors.Unavailable, "too many webhooks; the next listing will catch up");
        try
        {
            return (await _apps.Builds.CallAsync<SourceLinks>(BuildCalls.Links(app), default)).HookSecret;
        }
        finally
        {
            _lookups.Release();
        }
    }
}
