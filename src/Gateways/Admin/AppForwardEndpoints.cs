using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Tunnels;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The route of <c>quil app forward</c>: one WebSocket for each TCP connection.</summary>
sealed class AppForwardEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>Reverse proxies commonly close a connection after a minute of silence.</summary>
    static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(30);

    public string Name => "app-forward";

    public IReadOnlyList<AdminHandler> Handlers => [AppProcessRoutes.Forward.HandleRaw(context, UpgradeAsync)];

    static async Task RelayAsync(HttpContext http, AppPlatform apps, DeployedApp app, ServicePort target)
    {
        // As on any TCP connection, the client may pause its reading.
        http.Features.Get<IHttpMinResponseDataRateFeature>()?.MinDataRate = null;
        var stopping = http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await using var aborting = stopping.Register(http.Abort);
        using var client = new WebSocketEnd(await http.WebSockets.AcceptWebSocketAsync(WebSocketEnd.Protocol));
        try
        {
            await apps.Connections.ForwardAsync(
                app.Name, () => apps.Tunnels.ServeAsync(client, app, target, http.RequestAborted));
        }
        catch (Refusal refusal)
        {
            await client.RefuseAsync(refusal.Message, http.RequestAborted);
        }
    }

    Task UpgradeAsync(HttpContext http, AppPlatform apps) => new WebSocketMiddleware(_ => ServeAsync(http, apps),
        Options.Create(new WebSocketOptions { KeepAliveInterval = KeepAlive }), NullLoggerFactory.Instance)
        .Invoke(http);

    async Task ServeAsync(HttpContext http, AppPlatform apps)
    {
        // Browsers send the dashboard's cookie from any page of this host.
        if (http.Request.Headers.Origin.Count > 0)
            throw new AdminException(403, AdminErrors.Denied, "pages may not open tunnels", "use `quil app forward`");
        var app = await AppRequests.FindProcessAppAsync(context, http, apps);
        var (service, port) = ServiceTargets.Parse(http.PathValue(AppProcessRoutes.Target))
            ?? throw AdminException.BadRequest($"the target must be {ServiceTargets.Form}");
        service = ServiceTargets.Require(service, ServiceTargets.NamesOf(app.Manifest.Process!));
        if (!http.WebSockets.IsWebSocketRequest)
            http.Response.StatusCode = StatusCodes.Status204NoContent;
        else if (http.WebSockets.WebSocketRequestedProtocols.Contains(WebSocketEnd.Protocol))
            await RelayAsync(http, apps, app, new(service, port));
        else
            throw AdminException.BadRequest($"the WebSocket needs the subprotocol {WebSocketEnd.Protocol}");
    }
}
