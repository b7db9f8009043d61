using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.S3;

namespace QuilActors.Host.Listeners;

/// <summary>The HTTP server for apps. It is Kestrel without a web host, which would add a service container to every
/// node and a trace activity to every request.</summary>
sealed class AppsPort : IHttpApplication<HttpContext>, IAsyncDisposable
{
    /// <summary>Anonymous clients must not use up the file descriptors that peers and the journal need.</summary>
    const int ConnectionsMax = 8_192;

    static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    readonly KestrelServer _server;
    readonly RequestDelegate _handle;
    readonly CleartextHttp2 _cleartext;

    /// <summary>Never started. HTTPS and the choice of a memory pool need its services.</summary>
    readonly WebApplication _host;

    AppsPort(IPEndPoint listen, RequestDelegate handle, ILoggerFactory logs, ServerCertificates? certificates)
    {
        var options = new KestrelServerOptions { Limits = { MaxConcurrentConnections = ConnectionsMax } };
        // A WebSocket no longer counts as a connection.
        options.Limits.MaxConcurrentUpgradedConnections = ConnectionsMax;
        Configure(options);
        _handle = new Http2Requests(handle, ConnectionsMax).HandleAsync;
        _cleartext = new(() => new(_handle, Configure, logs, HttpProtocols.Http2), options.Limits.KeepAliveTimeout);
        _host = GatewayServer.Build(
            logs, static _ => { }, static services => services.AddSingleton<IMemoryPoolFactory<byte>, LargeBuffers>());
        options.ApplicationServices = _host.Services;
        if (certificates is null)
            options.Listen(listen, ConfigurePlain);
        else
            GatewayTls.At(listen, certificates)!.AddTo(options, HttpProtocols.Http1AndHttp2);
        _server = new KestrelServer(Options.Create(options), TransportOf(_host, logs), logs);
    }

    /// <param name="certificates">Null for plain HTTP.</param>
    /// <exception cref="ListenerException">The port cannot be bound.</exception>
    public static async Task<AppsPort> OpenAsync(
        IPEndPoint listen, RequestDelegate handle, ILoggerFactory logs, ServerCertificates? certificates = null)
    {
        var port = new AppsPort(listen, handle, logs, certificates);
        try
        {
            await port._server.StartAsync(port, CancellationToken.None);
            return port;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            await port.DisposeAsync();
            throw new ListenerException("server for apps", $"{listen}", e);
        }
    }

    /// <summary>The bound port.</summary>
    public int Number
        => BindingAddress.Parse(_server.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.First()).Port;

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => _handle(context);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(DrainTime);
        await _server.StopAsync(limit.Token);
        _server.Dispose();
        await _cleartext.DisposeAsync();
        await _host.DisposeAsync();
    }

    void ConfigurePlain(ListenOptions port)
    {
        port.Protocols = HttpProtocols.Http1;
        port.Use(_cleartext.Before);
    }

    static void Configure(KestrelServerOptions options)
    {
        S3Gateway.Configure(options);
        options.RequestHeaderEncodingSelector = HeaderEncoding.OfRequest;
        // A StreamServer would otherwise wait for ever for a client that does not read.
        options.Limits.MinResponseDataRate = new KestrelServerLimits().MinResponseDataRate;
        // What the server reads ahead. One stalled upload leaves room for the other requests of its connection.
        options.Limits.Http2.InitialStreamWindowSize = 384 << 10;
        options.Limits.Http2.InitialConnectionWindowSize = 512 << 10;
    }

    static SocketTransportFactory TransportOf(WebApplication host, ILoggerFactory logs)
    {
        var sockets = host.Services.GetRequiredService<IOptions<SocketTransportOptions>>();
        sockets.Value.MaxReadBufferSize = 64 << 10;
        // Saves two thread switches per request. Sockets still complete on the thread pool, so a slow handler delays
        // only its own connection.
        sockets.Value.UnsafePreferInlineScheduling = true;
        return new SocketTransportFactory(sockets, logs);
    }
}
