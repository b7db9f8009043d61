using QuilActors.Actors.Joining;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that invite servers and remove lost ones.</summary>
sealed class JoinEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "invitations";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        JoinRoutes.Invite.Handle(InviteAsync),
        JoinRoutes.List.Handle(async _ => new ItemList<InvitationView>(await ExplainAsync(Invitations.ListAsync))),
        JoinRoutes.Revoke.Handle(http => ExplainAsync(() => Invitations.RevokeAsync(http.PathValue(JoinRoutes.Id)))),
        JoinRoutes.Remove.Handle(RemoveAsync),
    ];

    Actors.NodePorts Ports => PortsOf(context);

    Invitations Invitations => new(Ports, context.Actors);

    public static Actors.NodePorts PortsOf(AdminContext context) => context.Ports is { SharedFiles: not null } ports
        ? ports : throw new AdminException(409, AdminErrors.Conflict, "this node has no home", "ask another member");

    public static async Task<T> ExplainAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Refusal refusal) when (refusal.Code != Refusal.Failed)
        {
            var (status, code) = refusal.Code switch
            {
                Refusal.Unavailable => (503, AdminErrors.Unavailable),
                Refusal.Invalid => (400, AdminErrors.BadRequest),
                JoinCalls.NotFound => (404, AdminErrors.NotFound),
                _ => (409, AdminErrors.Conflict),
            };
            var (cause, remedy) = ErrorText.Split(refusal.Message);
            throw new AdminException(status, code, cause, remedy ?? "");
        }
    }

    async Task<InvitationView> InviteAsync(HttpContext http)
    {
        if (await JoinRoutes.Invite.ReadAsync(http) is not { Seconds: { } seconds })
            throw AdminException.BadRequest("""the body must be like {"seconds":3600}""");
        return await ExplainAsync(() => Invitations.InviteAsync(seconds, AdminCaller.Of(http).Name));
    }

    async Task<RemovalView> RemoveAsync(HttpContext http)
    {
        if (await JoinRoutes.Remove.ReadAsync(http) is not ([_, ..] servers, var force)
            || servers.Any(string.IsNullOrEmpty))
            throw AdminException.BadRequest("""the body must be like {"servers":["n2"]}""");
        return await ExplainAsync(() => new Removals(context.System, Ports, context.Actors).StepAsync(servers, force));
    }
}
