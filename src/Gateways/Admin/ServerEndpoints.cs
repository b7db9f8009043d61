using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that list, drain and resume servers.</summary>
sealed class ServerEndpoints(AdminContext context) : ICommandPalette
{
    readonly ServerSurvey _survey = new(context);

    public string Name => "server";

    public IReadOnlyList<AdminHandler> Handlers => context.Services is null ? [] :
    [
        ServerRoutes.List.Handle(ListAsync),
        ServerRoutes.Drain.HandleRaw(DrainAsync),
        ServerRoutes.Resume.Handle(ResumeAsync),
        ServerRoutes.Rebalance.HandleRaw(RebalanceAsync),
        .. new ServerSettingsEndpoints(context).Handlers,
    ];

    static ServerView Find(HttpContext http, ServerView[] servers)
    {
        var name = http.PathValue(ServerRoutes.Server).Trim();
        return Array.FindAll(servers, one => Is(one.Name) || Is($"{one.PublicKey}")) is [var server] ? server
            : throw AdminException.NotFound($"'{name}' does not name one server", "see `quil server ls -o wide`");

        bool Is(string text) => text.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    public static Bytes32[] UnreadyAmong(ServerView[] servers)
        => [.. servers.Where(static one => one.Usage is not { Fault: null }).Select(static one => one.PublicKey)];

    async Task<ItemList<ServerView>> ListAsync(HttpContext http)
        => new(await Task.WhenAll((await _survey.RunAsync()).Select(async server =>
        {
            var state = await new DrainProgress(context, http).TryAskAsync(DrainCalls.Get(server.PublicKey));
            return server with { IsDrained = state?.IsDrained, Apps = state?.Apps };
        })));

    async Task<DrainView> ResumeAsync(HttpContext http)
    {
        var server = Find(http, await _survey.RunAsync());
        return DrainProgress.ViewOf(server.Name, await ChangeAsync(http, server, DrainCalls.Resume(server.PublicKey)));
    }

    async Task RebalanceAsync(HttpContext http)
    {
        var server = Find(http, await _survey.RunAsync());
        var moves = new DrainProgress(context, http).RebalanceAsync(server.Name, server.PublicKey);
        await JsonLines.AllAsync(http, moves, ServerRoutes.Rebalance.Line);
    }

    async Task DrainAsync(HttpContext http)
    {
        var servers = await _survey.RunAsync();
        var server = Find(http, servers);
        await new FileGuard(context, http).CheckDrainAsync(server.PublicKey);
        var request = new DrainRequest(server.PublicKey, UnreadyAmong(servers), []);
        var states = new DrainProgress(context, http).FollowAsync(
            request, await ChangeAsync(http, server, DrainCalls.Begin(request)),
            async () => UnreadyAmong(await _survey.RunAsync()));
        await JsonLines.AllAsync(http, WithDnsAsync(http, server, states), ServerRoutes.Drain.Line);
    }

    /// <summary>Once the apps have left, the drain waits until no resolver has the server's address.</summary>
    async IAsyncEnumerable<DrainView> WithDnsAsync(
        HttpContext http, ServerView server, IAsyncEnumerable<DrainState> states)
    {
        await foreach (var state in states)
        {
            var view = DrainProgress.ViewOf(server.Name, state);
            while (view is { IsDrained: true, Pending: [] }
                && await AlertEndpoints.ReadAsync(context) is { Dns: { } dns } rows
                && dns.MayLeadTo(server.Name, context.PolicyTime.GetUtcNow().ToUnixTimeMilliseconds()))
            {
                view = view with { IsDrained = rows.IsDrained(server.PublicKey) };
                var reason = dns.Retry?.Error ?? "visitors may still get this server's address";
                yield return view with { Pending = [new(PendingAppView.Dns, dns.Retry is not null, reason)] };
                if (dns.Retry is not null)
                    yield break;
                await Task.Delay(DrainProgress.Poll, context.Time, http.RequestAborted);
            }
            yield return view;
        }
    }

    async Task<DrainState> ChangeAsync(HttpContext http, ServerView server, Call call)
    {
        try
        {
            return ProcessCalls.Read<DrainState>(await context.Services!.AskAsync(call, http.RequestAborted));
        }
        catch (Refusal refusal) when (refusal.Code == DrainCalls.NoMajority)
        {
            throw new AdminException(409, AdminErrors.Conflict,
                $"stopping {server.Name} would cost the majority: {refusal.Message}",
                "start or resume the other servers in `quil server ls`, or add one with `quil server invite`");
        }
        catch (Refusal refusal) when (refusal.Code is not (Refusal.Unavailable or Refusal.Failed))
        {
            throw new AdminException(409, AdminErrors.Conflict, refusal.Message, "see `quil upgrade`");
        }
    }
}
