using System.Security.Cryptography;
using QuilActors.Actors;
using QuilActors.Actors.Services;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for the network's events, its channels and its DNS hook.</summary>
sealed class AlertEndpoints(AdminContext context) : ICommandPalette
{
    const int TtlSeconds = 30, CloudflareTtlSeconds = 60;

    public string Name => "notify";

    public IReadOnlyList<AdminHandler> Handlers => context.Services is null ? [] :
    [
        Bind(AlertRoutes.ListEvents, ListEventsAsync),
        Bind(AlertRoutes.ListChannels, async _ => new ItemList<AlertChannelView>([.. (await ReadAsync(context)).Channels
            .Select(static one => new AlertChannelView(one.Channel.Name, one.Channel.Kind, one.Outbox.Retry?.Error))])),
        Bind(AlertRoutes.AddChannel, AddChannelAsync),
        Bind(AlertRoutes.TestChannel, TestChannelAsync),
        Bind(AlertRoutes.RemoveChannel, RemoveChannelAsync),
        Bind(AlertRoutes.GetDns, GetDnsAsync),
        Bind(AlertRoutes.EnableDns, EnableDnsAsync),
        Bind(AlertRoutes.DisableDns, DisableDnsAsync),
    ];

    IAlertPorts Outside => context.Ports?.Alerts ?? throw AdminException.NotFound("this node sends no notifications");

    /// <summary>The current rows, or without a majority those that this node has.</summary>
    public static async Task<AlertRows> ReadAsync(AdminContext context)
    {
        var local = await context.Actors.Files.Ask<LocalTable>(new GetLocalTable(), context.AskTimeout);
        var current = local.Leader is null ? null : (await new TableClient(context.Actors.Files).ReadAsync()).View;
        return new(new(current?.Rows ?? local.Rows?.Rows ?? Protocols.Raft.Rows.Empty, context.Services!.Account,
            null, RandomNumberGenerator.GetBytes, RowJson.Of));
    }

    static AdminHandler Bind<T>(AdminRoute<T> route, Func<HttpContext, Task<T>> handle) => route.Handle(async http =>
    {
        try
        {
            return await handle(http);
        }
        catch (Refusal refusal) when (refusal.Code is not (Refusal.Unavailable or Refusal.Failed))
        {
            const string Hint = "see `quil notify ls`";
            throw refusal.Code switch
            {
                AlertCalls.NoSuchChannel => AdminException.NotFound(refusal.Message, Hint),
                AlertCalls.ChannelExists or Refusal.OverLimit
                    => new AdminException(409, AdminErrors.Conflict, refusal.Message, Hint),
                _ => AdminException.BadRequest(refusal.Message),
            };
        }
    });

    static AdminException Failed(string what, SendFailure failure, string hint)
        => new(409, AdminErrors.Conflict, $"{what} failed: {NetworkEvent.LineOf(failure.Error)}", hint);

    static string Normalize(string? name) => (name ?? "").TrimEnd('.').ToLowerInvariant();

    async Task<NetworkEventsView> ListEventsAsync(HttpContext http)
    {
        var (subject, limit) = (http.OptionalText(AlertRoutes.Subject), (int)http.Number(AlertRoutes.Limit));
        var rows = await ReadAsync(context);
        var (open, now) = (NetworkEvents.Incidents(rows.Table), context.PolicyTime.GetUtcNow());
        var (pending, recovering) = context.Actors.Survey is { } survey
            ? IncidentTracker.Foresee(await survey.RunAsync(rows), open) : ([], []);
        var newest = NetworkEvents.NewestFirst(rows.Table).Where(IsWanted).Take(limit).Select(NetworkEventView.Of);
        return new([.. newest.Reverse().OrderBy(static one => one.Time)], [.. open.Where(IsWanted).Select(
            one => NetworkEventView.Of(one) with { IsRecovering = recovering.Contains(one) ? true : null })])
        {
            Pending = [.. pending.Where(IsWanted).Select(
                one => NetworkEventView.Of(one with { Time = now.ToUnixTimeMilliseconds() }))],
        };

        bool IsWanted(NetworkEvent one) => subject is null || one.Subject == subject;
    }

    async Task<AlertChannelView> AddChannelAsync(HttpContext http)
    {
        if (await AlertRoutes.AddChannel.ReadAsync(http) is not ({ } name, { } kind, { } url, var from, var to))
            throw AdminException.BadRequest("""the body must be like {"name":"ops","kind":"slack","url":"..."}""");
        var key = kind == AlertChannel.Webhook ? RandomNumberGenerator.GetHexString(64, lowercase: true) : null;
        await CallAsync(http, AlertCalls.AddChannel(
            new(name, kind, AlertChannel.EncodeLogin(kind, url)) { From = from, To = to, SigningKey = key }));
        return new(name, kind) { SigningKey = key };
    }

    async Task<AlertChannelView> TestChannelAsync(HttpContext http)
    {
        var (channel, now) = (await FindAsync(http), context.PolicyTime.GetUtcNow().ToUnixTimeMilliseconds());
        var test = new NetworkEvent(NetworkEvent.Test, channel.Name, $"this is a test of the channel {channel.Name}");
        var message = new AlertMessage($"{now}-test", [test with { Time = now }]);
        if (await Outside.SendAsync(channel, message, http.RequestAborted) is { } failure)
            throw Failed("the test", failure, $"for another URL, run `quil notify rm {channel.Name}` and add it anew");
        // This ends a backoff. The test has passed even if there is no majority for that.
        await context.Services!.AskAsync(AlertCalls.EndDelivery(channel.Name, 0, null), http.RequestAborted);
        return new(channel.Name, channel.Kind);
    }

    async Task<AlertChannelView> RemoveChannelAsync(HttpContext http)
    {
        var channel = await FindAsync(http);
        await CallAsync(http, AlertCalls.RemoveChannel(channel.Name));
        return new(channel.Name, channel.Kind);
    }

    /// <summary>A provider that has asked for a pause gets no request.</summary>
    async Task<DnsView> GetDnsAsync(HttpContext http) => (await ReadAsync(context)).Dns is var plan
        && plan is { Retry: null or { AskedMs: 0 } } && context.Ports?.Alerts is { } outside
            ? DnsView.Of(plan, await outside.ReadDnsAsync(plan.Hook, http.RequestAborted)) : DnsView.Of(plan);

    async Task<DnsView> EnableDnsAsync(HttpContext http)
    {
        var hook = HookOf(await AlertRoutes.EnableDns.ReadAsync(http));
        if (hook is { Provider: DnsHook.Rfc2136, Zone: null })
        {
            var zone = await Outside.FindZoneAsync(hook, http.RequestAborted);
            hook = hook with { Zone = Normalize(zone ?? Outside.Domain) };
            if (hook.FindFault() is { } fault)
                throw AdminException.BadRequest($"{fault}; name the zone of all names with --zone");
        }
        // A member without a majority would take all others out of the records.
        await CallAsync(http, AlertCalls.Raise());
        var rows = await ReadAsync(context);
        var surveyed = await context.Actors.Survey!.RunAsync(rows);
        if (hook.Provider == DnsHook.Program
            && Array.Find(surveyed, one => one.Health?.HasProgram == false) is { } bare)
            throw Failed("the hook", new($"{bare.Name} has no program"), "set quil.dns.hook on each server");
        var records = await Outside.ReadDnsAsync(hook, http.RequestAborted);
        var servers = ServingTracker.AtOnce(surveyed, rows.Dns?.Servers ?? [], rows.Claimable(records));
        var update = (rows.Dns ?? new(hook, 0, [], [])).With(servers).ToUpdate()
            ?? throw Failed("the hook", DnsPlan.NoAddress, "see `quil server ls`, or set quil.dns.addresses on each");
        var trial = update with { Hook = hook, IsTrial = true };
        if (await Outside.UpdateDnsAsync(trial, http.RequestAborted) is { } failure)
            throw Failed("the hook", failure, "it was not stored; correct that, and repeat this command");
        var plan = AlertCalls.Read<DnsPlan>(await CallAsync(http, AlertCalls.EnableDns(hook, servers)));
        return DnsView.Of(plan, records);
    }

    async Task<DnsView> DisableDnsAsync(HttpContext http)
    {
        await CallAsync(http, AlertCalls.DisableDns());
        return DnsView.Of(null);
    }

    DnsHook HookOf(EnableDnsRequest? request)
    {
        if (request?.Provider is not { } provider)
            throw AdminException.BadRequest("""the body must be like {"provider":"cloudflare","credential":"..."}""");
        var names = request.Names is [_, ..] given ? given : [Outside.Domain, $"*.{Outside.Domain}"];
        var ttl = request.TtlSeconds ?? (provider == DnsHook.Cloudflare ? CloudflareTtlSeconds : TtlSeconds);
        var hook = new DnsHook(provider, [.. names.Select(Normalize).Distinct()], ttl, request.Credential ?? "")
        {
            Zone = request.Zone is null ? null : Normalize(request.Zone),
            Server = request.Server,
        };
        return hook.FindFault() is { } fault ? throw AdminException.BadRequest(fault) : hook;
    }

    async Task<AlertChannel> FindAsync(HttpContext http)
        => AlertService.RequireChannel((await ReadAsync(context)).Table, http.PathValue(AlertRoutes.Name));

    async Task<Answer> CallAsync(HttpContext http, Call call)
        => await context.Services!.AskAsync(call, http.RequestAborted) switch
        {
            { IsRefusal: true } refused => throw new Refusal(refused.Code, refused.Message),
            var answer => answer,
        };
}
