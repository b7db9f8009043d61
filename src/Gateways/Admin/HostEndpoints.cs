using QuilActors.Actors;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Joining;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that invite, list, drain and remove hosts.</summary>
sealed class HostEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "host";

    public IReadOnlyList<AdminHandler> Handlers => context.Services is null ? [] :
    [
        HostRoutes.Invite.Handle(InviteAsync),
        HostRoutes.ListInvitations.Handle(async http => new ItemList<HostInvitationView>(
            [.. (await AskAsync(http, PoolCalls.ListInvitations())).Invitations.Select(ViewOf)])),
        HostRoutes.Revoke.Handle(async http
            => ViewOf((await AskAsync(http, PoolCalls.Revoke(http.PathValue(JoinRoutes.Id)))).Invitations[0])),
        HostRoutes.List.Handle(ListAsync),
        HostRoutes.Drain.HandleRaw(DrainAsync),
        HostRoutes.Resume.Handle(ResumeAsync),
        HostRoutes.Rebalance.HandleRaw(RebalanceAsync),
        HostRoutes.Remove.Handle(RemoveAsync),
    ];

    static HostInvitationView ViewOf(ListedInvitation listed)
    {
        var (terms, pool, count, hosts) = listed.Row;
        return new(terms.Id, listed.State, pool, count, hosts, Instant.FromUnixMilliseconds(terms.Created),
            Instant.FromUnixMilliseconds(terms.Expires), terms.CreatedBy);
    }

    static HostView ViewOf(ListedHost host, ConnectedHost? seen) => new(
        host.Row.Name, host.Row.Pool, host.Row.Key, Instant.FromUnixMilliseconds(host.Row.Joined), host.IsLost,
        seen is not null, host.IsDrained, host.Apps)
    {
        Version = seen?.Version,
        Address = seen?.Address,
        RoundTripMilliseconds = seen?.RoundTrip?.TotalMilliseconds,
        Usage = seen?.Usage,
    };

    async Task<HostInvitationView> InviteAsync(HttpContext http)
    {
        if (await HostRoutes.Invite.ReadAsync(http) is not ({ } pool, var count, var seconds))
            throw AdminException.BadRequest("""the body must be like {"pool":"web"}""");
        var token = await JoinEndpoints.ExplainAsync(
            new Invitations(JoinEndpoints.PortsOf(context), context.Actors).IssueForHostsAsync);
        var invitation = new NewHostInvitation(
            token.Hash, pool, count ?? 1, seconds ?? TimeSpan.SecondsPerHour, AdminCaller.Of(http).Name);
        return ViewOf((await AskAsync(http, PoolCalls.Invite(invitation))).Invitations[0]) with
        {
            Token = token.ToText(),
        };
    }

    async Task<ItemList<HostView>> ListAsync(HttpContext http)
    {
        var answer = await context.Services!.AskAsync(PoolCalls.List(), http.RequestAborted);
        var hosts = await JoinEndpoints.ExplainAsync(() => Task.FromResult(PoolCalls.Read(answer).Hosts));
        if (hosts.Count == 0)
            return new([]);
        var acceptor = await Asking.Ask<IHostAcceptor>(context.Actors.Files, new GetHostAcceptor(), Deadlines.Replica);
        var connected = (await acceptor.SurveyAsync()).ToLookup(static one => one.Key);
        var apps = (context.Apps?.Client.Directory.All() ?? []).OrderBy(static app => app.Name, StringComparer.Ordinal)
            .SelectMany(static app => app.Plan?.Members().Distinct() ?? [], static (app, machine) => (machine, app))
            .ToLookup(static one => one.machine, static one => one.app.Name);
        return new([.. hosts.Select(host
            => ViewOf(host, connected[host.Row.Key].FirstOrDefault()) with { AppNames = [.. apps[host.Row.Key]] })]);
    }

    async Task DrainAsync(HttpContext http)
    {
        var host = await FindAsync(http);
        await new FileGuard(context, http).CheckDrainAsync(host.Key);
        var request = new DrainRequest(host.Key, [], []);
        var states = new DrainProgress(context, http).FollowAsync(
            request, await ChangeAsync(http, DrainCalls.Begin(request)), static () => Task.FromResult<Bytes32[]>([]));
        await JsonLines.AllAsync(
            http, states.Select(state => DrainProgress.ViewOf(host.Name, state)), HostRoutes.Drain.Line);
    }

    async Task<DrainView> ResumeAsync(HttpContext http)
    {
        var host = await FindAsync(http);
        return DrainProgress.ViewOf(host.Name, await ChangeAsync(http, DrainCalls.Resume(host.Key)));
    }

    async Task RebalanceAsync(HttpContext http)
    {
        var host = await FindAsync(http);
        await JsonLines.AllAsync(
            http, new DrainProgress(context, http).RebalanceAsync(host.Name, host.Key), HostRoutes.Rebalance.Line);
    }

    async Task<HostRemovalView> RemoveAsync(HttpContext http)
    {
        var host = await FindAsync(http);
        return new(host.Name, host.Pool, (await AskAsync(http, PoolCalls.Remove(host.Key))).Apps);
    }

    async Task<HostRow> FindAsync(HttpContext http)
    {
        var name = http.PathValue(HostRoutes.Host).Trim();
        return (await AskAsync(http, PoolCalls.List())).Hosts.Select(static one => one.Row)
            .FirstOrDefault(one => Is(one.Name) || Is($"{one.Key}"))
            ?? throw AdminException.NotFound(
                $"there is no host '{name}'", "see `quil host ls`; the servers are in `quil server ls`");

        bool Is(string text) => text.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    Task<HostListing> AskAsync(HttpContext http, Call call) => JoinEndpoints.ExplainAsync(
        async () => PoolCalls.Read(await context.Services!.AskAsync(call, http.RequestAborted)));

    Task<DrainState> ChangeAsync(HttpContext http, Call call) => JoinEndpoints.ExplainAsync(
        async () => ProcessCalls.Read<DrainState>(await context.Services!.AskAsync(call, http.RequestAborted)));
}
