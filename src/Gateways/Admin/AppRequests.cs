using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Shared by the handlers of the admin routes for apps, which run with root permissions.</summary>
static class AppRequests
{
    /// <summary>A route whose handler gets the app platform and may throw a <see cref="Refusal"/>.</summary>
    public static AdminHandler Handle<T>(
        this AdminRoute<T> route, AdminContext context, Func<HttpContext, AppPlatform, Task<T>> handle)
        => route.HandleRaw(context, async (http, apps)
            => await AdminReply.JsonAsync(http, await handle(http, apps), route.Response, route.Statuses[0]));

    /// <summary>Like <see cref="Handle"/>, for a handler that writes the response itself.</summary>
    public static AdminHandler HandleRaw(
        this AdminRoute route, AdminContext context, Func<HttpContext, AppPlatform, Task> handle)
        => route.HandleRaw(async http =>
        {
            try
            {
                await handle(http, context.Apps ?? throw AdminException.NotFound("this node does not run apps"));
            }
            catch (Refusal refusal)
            {
                throw ErrorOf(refusal);
            }
        });

    /// <summary>The root key, limited by <see cref="DeployTokenRules"/> if the caller has a deploy token.</summary>
    public static AccessKeyOwner Deployer(this HttpContext http)
    {
        var caller = AdminCaller.Of(http);
        return AccessKeyOwner.Deployer(caller.Token?.App, caller.Build, caller.Token?.IsManager == true);
    }

    /// <summary>The name of a second app in the path. A token that is confined to apps must have it too.</summary>
    public static string OtherName(HttpContext http, RouteParameter parameter)
    {
        var name = http.PathValue(parameter).ToLowerInvariant();
        return AdminCaller.Of(http).Token is not { App: not null } token || token.Deploys(name) ? name
            : throw new AdminException(403, AdminErrors.Denied,
                $"the token '{token.Name}' has the scope {token.Scope}, which lacks {AppPaths.Quote(name)}",
                "use a token whose scope names both apps");
    }

    /// <summary>The values of <see cref="AppRoutes.Project"/>; null if there are none.</summary>
    public static IReadOnlyList<string>? Project(HttpContext http) => http.Repeated(AppRoutes.Project) switch
    {
        [] => null,
        { Length: <= 4 } marks when marks.All(static one => one.Length <= 64) => marks,
        _ => throw AdminException.BadRequest("a deploy may have 4 values of project, each of at most 64 characters"),
    };

    /// <summary>The route parameter <c>{app}</c>.</summary>
    public static string Name(HttpContext http) => http.PathValue(AppRoutes.App).ToLowerInvariant();

    /// <summary>The app of the route. It needs no quorum if this node knows the app.</summary>
    public static async Task<DeployedApp> FindAsync(AdminContext context, HttpContext http, AppPlatform apps)
        => apps.Client.Directory.Find(Name(http))
            ?? AppCalls.ReadApp(await context.Services!.AskAsync(AppCalls.Get(Name(http)), http.RequestAborted));

    public static async Task<DeployedApp> FindProcessAppAsync(AdminContext context, HttpContext http, AppPlatform apps)
        => await FindAsync(context, http, apps) is { Manifest.Process: not null } app
            ? app : throw AdminException.BadRequest($"{Name(http)} is not a process app, so it has no instances");

    static AdminException ErrorOf(Refusal refusal)
    {
        var (status, code, hint) = refusal.Code switch
        {
            Refusal.Unavailable => (503, AdminErrors.Unavailable, "see `quil status`"),
            Refusal.Failed => (500, AdminErrors.Internal, "see `quil log`"),
            Refusal.Denied => (403, AdminErrors.Denied, ""),
            "NoSuchApp" => (404, AdminErrors.NotFound, "see `quil app ls`"),
            "AppDisabled" => (409, AdminErrors.Conflict, "see `quil app enable`"),
            AppCalls.AppExists or AppCalls.RevisionChanged or Refusal.OverLimit => (409, AdminErrors.Conflict, ""),
            var other when other.StartsWith("NoSuch", StringComparison.Ordinal)
                || other.Contains("NotFound", StringComparison.Ordinal) => (404, AdminErrors.NotFound, ""),
            var other when other.Contains("Conflict", StringComparison.Ordinal) => (409, AdminErrors.Conflict, ""),
            _ => (400, AdminErrors.BadRequest, ""),
        };
        return new AdminException(status, code, refusal.Message, hint);
    }
}
