using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http.Features;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Tunnels;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Takes TCP connections to an app's port on this member or another. As with requests, it wakes the app and
/// waits during a deploy or failover. It reads nothing from the client until it has connected.</summary>
sealed class AppTunnels(ProcessNetwork network, TimeProvider time)
{
    /// <summary>The <see cref="MemberHttp"/> service.</summary>
    public const string Service = "tcp";

    /// <summary>Returns when the connection has ended.</summary>
    /// <exception cref="Refusal">No connection was made. The message is not for anonymous clients.</exception>
    public async Task ServeAsync(ITunnelEnd client, DeployedApp app, ServicePort target, CancellationToken cancel)
    {
        var router = await network.RouterAsync();
        for (ProcessRoute? route = null; ;)
        {
            route = await router.RouteAsync(app, route, cancel, ServiceOf(app, target));
            using var use = route.Local;
            try
            {
                using var server = await (use is null
                    ? ForwardAsync(route.Member, $"/{app.Name}/{app.Serial}/{target}", cancel)
                    : ConnectAsync(use, target, cancel));
                await new TunnelRelay(client, server, time).RunAsync(cancel);
                return;
            }
            catch (ProcessFailure failure)
            {
                if (!failure.IsUnsent)
                    throw new Refusal(Refusal.Unavailable, failure.Message);
            }
        }
    }

    /// <summary>Serves a connection that another member has admitted and routed here.</summary>
    public async Task ServeMemberAsync(HttpContext http)
    {
        try
        {
            if (http.Request.Path.Value?.Split('/') is not [_, var name, var serial, var port]
                || network.Directory.Find(name) is not { } app || serial != $"{app.Serial}"
                || ServiceTargets.Parse(port) is not { } target)
                throw new ProcessFailure(CallOutcome.Unavailable, "the member does not know the app");
            using var use = (await network.RouterAsync()).TryEnter(app, ServiceOf(app, target))
                ?? throw new ProcessFailure(CallOutcome.Unavailable, "the member has no ready instance");
            using var server = await ConnectAsync(use, target, http.RequestAborted);
            using var client = await AcceptAsync(http);
            await new TunnelRelay(client, server, time).RunAsync(http.RequestAborted);
        }
        catch (ProcessFailure failure)
        {
            failure.WriteTo(http.Response);
        }
    }

    public static async Task<WebSocketEnd> AcceptAsync(HttpContext http)
    {
        http.Response.Headers.Upgrade = WebSocketEnd.Protocol;
        var stream = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        return new(WebSocket.CreateFromStream(stream, new() { IsServer = true }));
    }

    /// <returns>Null for the app's own web process. Any other name may be that of a service in a rollout.</returns>
    static string? ServiceOf(DeployedApp app, ServicePort target)
        => target.Service == AppProcess.WebType && app.Manifest.Process?.Stack?.Find(target.Service) is null
            ? null : target.Service;

    /// <exception cref="ProcessFailure">No connection was made.</exception>
    public static async Task<ITunnelEnd> ConnectAsync(IInstanceUse use, ServicePort target, CancellationToken cancel)
    {
        try
        {
            if (await ((InstanceLink)use.Link).OpenTunnelAsync(target.Port, cancel) is { } server)
                return server;
        }
        catch (IOException fault)
        {
            throw new ProcessFailure(CallOutcome.TimedOut, fault.Message);
        }
        throw new ProcessFailure(
            use.IsStarting ? CallOutcome.Unavailable : CallOutcome.BadAnswer, $"nothing listens on {target}");
    }

    /// <exception cref="ProcessFailure">No connection was made.</exception>
    public async Task<ITunnelEnd> ForwardAsync(Bytes32 member, string path, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://member{path}")
        {
            Headers = { Connection = { "Upgrade" }, Upgrade = { new(WebSocketEnd.Protocol) } },
        };
        try
        {
            var response = await network.Members.SendAsync(member, Service, request, TimeSpan.Zero, cancel);
            if (response.StatusCode == HttpStatusCode.SwitchingProtocols)
            {
                var stream = await response.Content.ReadAsStreamAsync(CancellationToken.None);
                return new WebSocketEnd(WebSocket.CreateFromStream(stream, new()));
            }
            using var refused = response;
            throw ProcessFailure.In(refused) ?? new(CallOutcome.BadAnswer,
                $"the app's member answered with the status {(int)refused.StatusCode}");
        }
        catch (Exception fault) when (fault is HttpRequestException or TimeoutException)
        {
            throw new ProcessFailure(CallOutcome.Unavailable, fault.Message);
        }
    }
}
