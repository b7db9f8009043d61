using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Host;

/// <summary>An HTTPS listener of the gateway, the apps or the admin API.</summary>
sealed class GatewayTls
{
    readonly ServerCertificates _certificates;

    GatewayTls(IPEndPoint listen, ServerCertificates certificates) => (Listen, _certificates) = (listen, certificates);

    public IPEndPoint Listen { get; }

    /// <summary>The gateway's listener; null where the node has no such port.</summary>
    /// <exception cref="SetupException">The files do not contain a certificate and its key.</exception>
    public static GatewayTls? Of(NodeSettings settings)
        => At(settings.Gateway.Tls?.Listen, ServerCertificates.Of(settings));

    /// <summary>Null without an address.</summary>
    internal static GatewayTls? At(IPEndPoint? listen, ServerCertificates? certificates)
        => listen is null ? null : new(listen, certificates!);

    /// <summary>Middleware that sets X-Forwarded-Proto, for apps and for the other machines of a cluster.</summary>
    internal static RequestDelegate ForwardScheme(RequestDelegate next) => http =>
    {
        // A proxy may use TLS although its client does not.
        if (http.Request.IsHttps && !http.Request.Headers.ContainsKey("X-Forwarded-Proto"))
            http.Request.Headers["X-Forwarded-Proto"] = Uri.UriSchemeHttps;
        return next(http);
    };

    internal void AddTo(KestrelServerOptions options, HttpProtocols protocols = HttpProtocols.Http1)
        => options.Listen(Listen, port =>
        {
            port.Protocols = protocols;
            port.UseHttps(new TlsHandshakeCallbackOptions
            {
                OnConnection = client
                    => _certificates.SelectAsync(client.ClientHelloInfo.ServerName, client.CancellationToken),
            });
        });
}
