using Microsoft.AspNetCore.Routing.Template;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Builds;

/// <summary>The only admin routes that a build reaches. Its connection identifies it, and no credential that it sends
/// counts.</summary>
sealed class BuildApi(AdminContext context, BuildJob job)
{
    static readonly AdminRoute[] Routes =
    [
        AppRoutes.Deploy, AppProcessRoutes.Check, AppProcessRoutes.Deploy, AppProcessRoutes.GetChoices,
        AppProcessRoutes.GetRollout, AppCallRoutes.ReadLog,
    ];

    readonly AdminHandler[] _handlers =
    [
        .. new AppEndpoints(context).Handlers.Concat(new AppProcessEndpoints(context).Handlers)
            .Concat(new AppCallEndpoints(context).Handlers).Where(static one => Routes.Contains(one.Route)),
        ProbeEndpoints.Live, Once(job.Variables),
    ];

    readonly AdminCaller _caller = new($"build/{job.Build.App}/{job.Build.Number}")
    {
        Token = new("build", "", $"deploy:{job.Build.App}", 0, 0, ""),
        IsNodeOperator = false,
        Build = job.Claim,
    };

    public Task HandleAsync(HttpContext http) => AdminAudit.RecordAsync(context.Actors.Audit, http, ServeAsync);

    /// <summary>The command takes the variables before it runs any step, so no step can ask for them.</summary>
    static AdminHandler Once(BuildVariables? variables) => AppVariableRoutes.OfBuild.Handle(BuildVariables (_)
        => Interlocked.Exchange(ref variables, null)
            ?? throw new AdminException(403, AdminErrors.Denied, "a build's variables are handed out only once"));

    static bool Matches(AdminRoute route, HttpRequest request) => route.Method == request.Method
        && new TemplateMatcher(TemplateParser.Parse(route.Path), []).TryMatch(request.Path, request.RouteValues);

    async Task ServeAsync(HttpContext http)
    {
        http.Features.Set(_caller);
        var handler = Array.Find(_handlers, one => Matches(one.Route, http.Request));
        http.SetEndpoint(handler is null ? null : new(handler.Handle, new(handler), null));
        try
        {
            AdminAudit.Describe(http);
            if (handler is null || !AdminRight.Deploy.Allows(_caller.Token!, http.PathValue))
                throw new AdminException(403, AdminErrors.Denied, "a build may only deploy its own app");
            await handler.Handle(http);
        }
        catch (Exception fault) when (AdminException.From(fault) is { } error)
        {
            await AdminReply.ErrorAsync(http, error);
        }
    }
}
