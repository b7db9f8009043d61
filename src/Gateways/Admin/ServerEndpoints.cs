using QuilActors.Gateways.Http;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that list, drain and resume servers.</summary>
sealed class ServerEndpoints(AdminContext context) : ICommandPalette
{
    static readonly TimeSpan Poll = TimeSpan.FromSeconds(1), MoveWaitMax = TimeSpan.FromMinutes(5);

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

    static DrainView ViewOf(ServerView server, DrainState state)
        => new(server.Name, state.IsDrained, [.. state.Moves.Select(ViewOf)]);

    static PendingAppView ViewOf(AppMove move) => new(move.App, move.Step == DrainStep.Blocked, move.Step switch
    {
        DrainStep.AwaitsCommand => "a command is still running",
        DrainStep.AwaitsStandby => "another server is copying its volume",
        DrainStep.MovesStandby => "its standby is moving",
        _ => move.Problem ?? "moving",
    });

    async Task<ItemList<ServerView>> ListAsync(HttpContext http)
        => new(await Task.WhenAll((await _survey.RunAsync()).Select(async server =>
        {
            var state = await TryAskAsync(http, DrainCalls.Get(server.PublicKey));
            return server with { IsDrained = state?.IsDrained, Apps = state?.Apps };
        })));

    async Task<DrainView> ResumeAsync(HttpContext http)
    {
        var server = Find(http, await _survey.RunAsync());
        return ViewOf(server, await ChangeAsync(http, server, DrainCalls.Resume(server.PublicKey)));
    }

    async Task RebalanceAsync(HttpContext http)
    {
        var server = Find(http, await _survey.RunAsync());
        await JsonLines.AllAsync(http, MovesAsync(new(server.PublicKey, [], [])), ServerRoutes.Rebalance.Line);

        // A refusal, as by a leader of 0.5.0, ends the stream before a line without moves.
        async IAsyncEnumerable<DrainView> MovesAsync(DrainRequest request)
        {
            var began = context.Time.GetTimestamp();
            while (await TryAskAsync(http, DrainCalls.Rebalance(request)) is { } state)
            {
                yield return ViewOf(server, state);
                if (state.Moves is not [var move])
                    yield break;
                if (request.Tried?.Contains(move.App) != true)
                    began = context.Time.GetTimestamp();
                else if (context.Time.GetElapsedTime(began) > MoveWaitMax)
                    yield break;
                await Task.Delay(Poll, context.Time, http.RequestAborted);
                request = request with { Earlier = [move], Tried = [.. (request.Tried ?? []).Union([move.App])] };
            }
        }
    }

    async Task DrainAsync(HttpContext http)
    {
        var servers = await _survey.RunAsync();
        var server = Find(http, servers);
        var request = new DrainRequest(server.PublicKey, UnreadyAmong(servers), []);
        var states = FollowAsync(http, request, await ChangeAsync(http, server, DrainCalls.Begin(request)));
        await JsonLines.AllAsync(http, WithDnsAsync(http, server, states), ServerRoutes.Drain.Line);
    }

    /// <summary>Once the apps have left, the drain waits until no resolver has the server's address.</summary>
    async IAsyncEnumerable<DrainView> WithDnsAsync(
        HttpContext http, ServerView server, IAsyncEnumerable<DrainState> states)
    {
        await foreach (var state in states)
        {
            var view = ViewOf(server, state);
            while (view is { IsDrained: true, Pending: [] }
                && await AlertEndpoints.ReadAsync(context) is { Dns: { } dns } rows
                && dns.MayLeadTo(server.Name, context.PolicyTime.GetUtcNow().ToUnixTimeMilliseconds()))
            {
                view = view with { IsDrained = rows.IsDrained(server.PublicKey) };
                var reason = dns.Retry?.Error ?? "visitors may still get this server's address";
                yield return view with { Pending = [new(PendingAppView.Dns, dns.Retry is not null, reason)] };
                if (dns.Retry is not null)
                    yield break;
                await Task.Delay(Poll, context.Time, http.RequestAborted);
            }
            yield return view;
        }
    }

    /// <summary>A refusal ends the stream early, and the client's next request reports it.</summary>
    async IAsyncEnumerable<DrainState> FollowAsync(HttpContext http, DrainRequest request, DrainState? state)
    {
        while (state is not null)
        {
            yield return state;
            if (state.Moves.All(static one => one.Step == DrainStep.Blocked))
                yield break;
            await Task.Delay(Poll, context.Time, http.RequestAborted);
            request = request with { Unready = UnreadyAmong(await _survey.RunAsync()), Earlier = state.Moves };
            state = await TryAskAsync(http, DrainCalls.Advance(request));
        }
    }

    async Task<DrainState?> TryAskAsync(HttpContext http, Call call)
        => await context.Services!.AskAsync(call, http.RequestAborted) is { IsRefusal: false } answer
            ? ProcessCalls.Read<DrainState>(answer) : null;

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
