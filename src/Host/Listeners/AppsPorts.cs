using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Http;
using QuilActors.Host.Settings;

namespace QuilActors.Host.Listeners;

/// <summary>The servers for apps over HTTP and HTTPS. Each is null if it is off, or if its port cannot be bound.
/// </summary>
sealed record AppsPorts(AppsPort? Plain, AppsPort? Secure) : IAsyncDisposable
{
    public static async Task<AppsPorts> OpenAsync(
        AppsSettings settings, ServerCertificates? certificates, RequestDelegate handle, ILoggerFactory logs,
        Action<string> warn) => new(
        await AppsPort.TryOpenAsync(settings.Listen, handle, logs, warn),
        await AppsPort.TryOpenAsync(settings.TlsListen, GatewayTls.ForwardScheme(handle), logs, warn, certificates));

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

    public async ValueTask DisposeAsync() => await Task.WhenAll(
        new[] { Plain, Secure }.OfType<AppsPort>().Select(static port => port.DisposeAsync().AsTask()));
}
