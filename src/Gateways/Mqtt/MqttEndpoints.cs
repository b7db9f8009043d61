using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Mqtt;

/// <summary>MQTT over WebSocket on the admin port: <c>/mqtt</c> for access keys, and an API route for the admin token.
/// <c>/mqtt</c> is also served on the gateway's HTTPS port.</summary>
sealed class MqttEndpoints(MqttGateway? gateway) : ICommandPalette
{
    const string SubProtocol = "mqtt";

    public string Name => "ipc";

    public IReadOnlyList<AdminHandler> Handlers => gateway is null ? []
        : [ServiceRoutes.OpenAdminMqtt.HandleRaw(http => UpgradeAsync(http, isAdmin: true))];

    public IReadOnlyList<AdminHandler> PublicHandlers => gateway is null ? []
        : [ServiceRoutes.OpenMqtt.HandleRaw(http => UpgradeAsync(http, isAdmin: false))];

    /// <summary>Intercepts WebSocket upgrades to <c>/mqtt</c> over HTTPS; other requests there address a bucket of that
    /// name.</summary>
    public RequestDelegate Before(RequestDelegate buckets) => http
        => gateway is not null && http.Request is { IsHttps: true, Path.Value: "/mqtt", Headers.Upgrade.Count: > 0 }
            && http.Request.Headers.SecWebSocketKey.Count > 0 ? UpgradeOrRefuseAsync(http) : buckets(http);

    async Task UpgradeOrRefuseAsync(HttpContext http)
    {
        try
        {
            await UpgradeAsync(http, isAdmin: false);
        }
        catch (AdminException refused)
        {
            (http.Response.StatusCode, http.Response.ContentType) = (refused.Status, "text/plain");
            await http.Response.WriteAsync($"{refused.Message}\n{refused.Hint}\n", http.RequestAborted);
        }
    }

    /// <summary>The middleware is made here, so that a node without such clients never loads it.</summary>
    Task UpgradeAsync(HttpContext http, bool isAdmin) => new WebSocketMiddleware(
        upgraded => ServeAsync(upgraded, isAdmin), Options.Create(new WebSocketOptions()), NullLoggerFactory.Instance)
        .Invoke(http);

    async Task ServeAsync(HttpContext http, bool isAdmin)
    {
        if (!http.WebSockets.IsWebSocketRequest || !http.WebSockets.WebSocketRequestedProtocols.Contains(SubProtocol))
            throw AdminException.BadRequest($"a WebSocket with the sub-protocol {SubProtocol} is needed");
        // Browsers send the dashboard's cookie from any page of this host, so no page may use the admin route.
        if (http.Request.Headers.Origin.ToString() is { Length: > 0 } origin && (isAdmin || !gateway!.Origins
            .Append($"http://{http.Request.Host}").Contains(origin, StringComparer.OrdinalIgnoreCase)))
        {
            throw new AdminException(403, AdminErrors.Denied, "pages of this origin may not connect here",
                "use /mqtt, and add the origin to quil.mqtt.origins");
        }
        using var socket = await http.WebSockets.AcceptWebSocketAsync(SubProtocol);
        await using var stream = WebSocketStream.Create(socket, WebSocketMessageType.Binary);
        await gateway!.ServeAsync(stream, isAdmin, ClientContext.PeerOf(http),
            cancel => socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, cancel),
            http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
    }
}
