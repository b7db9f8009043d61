using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Http;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Admin;

namespace QuilActors.Host.Listeners;

/// <summary>The servers for apps over HTTP and HTTPS. Each is null if it is off, or while its port cannot be bound.
/// </summary>
sealed class AppsPorts(RetriedPort? plain, RetriedPort? secure) : IAsyncDisposable
{
    public AppsPort? Plain => plain?.Listener as AppsPort;

    public AppsPort? Secure => secure?.Listener as AppsPort;

    IEnumerable<RetriedPort> All => new[] { plain, secure }.OfType<RetriedPort>();

    public static async Task<AppsPorts> OpenAsync(
        AppsSettings settings, ServerCertificates? certificates, RequestDelegate handle, ILoggerFactory logs,
        Action<string> warn)
    {
        var ports = new AppsPorts(PortAt(settings.Listen, "quil.apps.listen", handle, null),
            PortAt(settings.TlsListen, "quil.apps.tls-listen", GatewayTls.ForwardScheme(handle), certificates));
        foreach (var port in ports.All)
            await port.StartAsync(TimeProvider.System, warn);
        return ports;

        RetriedPort? PortAt(IPEndPoint? listen, string setting, RequestDelegate serve, ServerCertificates? tls)
            => listen is null ? null
                : new(listen, setting, async () => await AppsPort.OpenAsync(listen, serve, logs, tls));
    }

    /// <summary>Middleware that redirects unencrypted requests to the same URL at an HTTPS port.</summary>
    public static RequestDelegate RedirectTo(int port, RequestDelegate next) => http =>
    {
        if (ClientContext.PeerOf(http).IsSecure == true)
            return next(http);
        var host = new HostString(http.Request.Headers.Host.ToString()).Host + (port == 443 ? "" : $":{port}");
        http.Response.Redirect(
            $"https://{host}{http.Request.GetEncodedPathAndQuery()}", permanent: true, preserveMethod: true);
        return Task.CompletedTask;
    };

    public IEnumerable<HealthIssue> Issues(bool hasApps)
        => All.Select(port => port.IssueOf(hasApps)).OfType<HealthIssue>();

    public async ValueTask DisposeAsync()
        => await Task.WhenAll(All.Select(static port => port.DisposeAsync().AsTask()));
}
