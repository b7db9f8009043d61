using Akka.Actor;
using QuilActors.Actors.Audit;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Audit;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that search and verify the audit log.</summary>
sealed class AuditEndpoints(AdminContext context) : ICommandPalette
{
    static readonly TimeSpan AnswerMax = TimeSpan.FromHours(1);

    public string Name => "audit";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AuditRoutes.Search.Handle(SearchAsync),
        AuditRoutes.Verify.Handle(async http => new ItemList<AuditCheckView>(
            await AskAsync<AuditCheckView[]>(http, new VerifyAudit(http.OptionalTime(AuditRoutes.Since))))),
    ];

    Task<AuditPageView> SearchAsync(HttpContext http)
    {
        var kind = http.OptionalText(AuditRoutes.Kind);
        if (kind is not null && !AuditKinds.All.Contains(kind))
            throw AdminException.BadRequest($"kind must be one of {string.Join(", ", AuditKinds.All)}");
        var filter = new AuditFilter(
            http.Text(AuditRoutes.Principal), http.Text(AuditRoutes.Action), http.Text(AuditRoutes.Resource),
            http.Text(AuditRoutes.Source), http.OptionalTime(AuditRoutes.Since), http.OptionalTime(AuditRoutes.Until));
        return AskAsync<AuditPageView>(
            http, new SearchAudit(kind is null ? AuditKinds.All : [kind], filter, (int)http.Number(AuditRoutes.Limit)));
    }

    Task<T> AskAsync<T>(HttpContext http, object request)
        => context.Actors.Audit is { } trail ? trail.Actor.Ask<T>(request, AnswerMax, http.RequestAborted)
            : throw new AdminException(409, AdminErrors.Conflict, "this node keeps no audit log");
}
