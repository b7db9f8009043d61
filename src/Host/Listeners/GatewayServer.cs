using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;
using QuilActors.Host.Listeners;

namespace QuilActors.Host;

/// <summary>Where the node listens for HTTP.</summary>
/// <param name="Gateway">The S3 endpoint. Port 0 picks a free port; null if it is off, or if the cluster machine owns
/// the listener.</param>
/// <param name="Admin">The dashboard and the admin API.</param>
/// <param name="Socket">Path of the unix socket of the admin API, mode 0600; empty for none.</param>
sealed record GatewayListeners(IPEndPoint? Gateway, IPEndPoint Admin, string Socket)
{
    /// <summary>The S3 endpoint's HTTPS listener; null for none.</summary>
    public GatewayTls? Tls { get; init; }

    internal GatewayTls? AdminTls { get; init; }

    /// <summary>If true, <see cref="Admin"/> is unused.</summary>
    internal bool IsPlainAdminOff { get; init; }

    internal TrustedProxies Proxies { get; init; } = TrustedProxies.None;
}

/// <summary>The two HTTP servers of a node: S3 on the gateway port; dashboard, admin API, probes and metrics on the
/// admin port and the unix socket. A path of one is never served by the other.</summary>
sealed class GatewayServer : IAsyncDisposable
{
    readonly WebApplication? _s3;
    readonly AdminPort _admin;

    GatewayServer(WebApplication? s3, AdminPort admin) => (_s3, _admin) = (s3, admin);

    /// <summary>The bound address of the S3 gateway.</summary>
    public Uri GatewayUrl => UrlOf(_s3!);

    /// <summary>The bound address of the dashboard.</summary>
    public Uri AdminUrl => _admin.Url;

    /// <summary>Starts both, or neither.</summary>
    /// <exception cref="ListenerException">A port or the socket cannot be bound.</exception>
    public static async Task<GatewayServer> StartAsync(
        GatewayListeners listeners, S3Gateway s3, AdminContext admin, ILoggerFactory logs,
        CancellationToken cancellation = default)
    {
        var s3App = listeners is { Gateway: null, Tls: null } ? null
            : BuildEdge(logs, listeners.Gateway, listeners.Tls);
        s3App?.Use(listeners.Proxies.Before);
        s3App?.Run(listeners.Tls is not null && admin.Mqtt is { } mqtt ? mqtt.Before(s3.HandleAsync) : s3.HandleAsync);
        try
        {
            if (s3App is not null)
                await StartAsync(s3App, "gateway", AddressOf(listeners.Gateway, listeners.Tls), cancellation);
            var plain = listeners.IsPlainAdminOff ? null : listeners.Admin;
            var adminPort = await AdminPort.StartAsync(plain, listeners.AdminTls, listeners.Socket, app =>
            {
                app.Use(listeners.Proxies.Before);
                AdminGateway.MapQuilAdmin(app, admin, logs.CreateLogger<AdminGateway>());
                Dashboard.Map(app);
            }, logs, cancellation);
            return new GatewayServer(s3App, adminPort);
        }
        catch
        {
            await StopAsync(s3App);
            throw;
        }
    }

    /// <summary>Ends open requests within five seconds and removes the socket.</summary>
    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await StopAsync(_s3);
    }

    /// <summary>A server on the ports of the gateway; for the rest see <see cref="Build"/>.</summary>
    internal static WebApplication BuildEdge(
        ILoggerFactory logs, IPEndPoint? plain, GatewayTls? tls, Action<IServiceCollection>? add = null,
        TimeSpan? farewell = null)
    {
        var app = Build(logs, options =>
        {
            if (plain is not null)
                options.Listen(plain);
            tls?.AddTo(options);
        }, services =>
        {
            services.AddSingleton<IMemoryPoolFactory<byte>, LargeBuffers>();
            add?.Invoke(services);
        }, farewell);
        if (tls is not null)
            app.Use(GatewayTls.ForwardScheme);
        return app;
    }

    internal static string AddressOf(IPEndPoint? plain, GatewayTls? tls, string socket = "")
        => string.Join(" and ", new[] { $"{plain}", $"{tls?.Listen}", socket }.Where(static one => one.Length > 0));

    /// <param name="logs">The server's logger factory.</param>
    /// <param name="listen">Configures the listeners.</param>
    /// <param name="add">Adds services; null for none.</param>
    /// <param name="farewell">The shutdown grace period for open requests; null means five seconds.</param>
    internal static WebApplication Build(
        ILoggerFactory logs, Action<KestrelServerOptions> listen, Action<IServiceCollection>? add = null,
        TimeSpan? farewell = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddSingleton(logs);
        builder.Services.AddRoutingCore();
        builder.Services.Configure<Microsoft.Extensions.Hosting.HostOptions>(
            options => options.ShutdownTimeout = farewell ?? TimeSpan.FromSeconds(5));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options =>
        {
            S3Gateway.Configure(options);
            listen(options);
        });
        // Limit read-ahead for queued request bodies; the default is a megabyte per connection.
        builder.WebHost.UseSockets(static sockets => sockets.MaxReadBufferSize = 128 << 10);
        add?.Invoke(builder.Services);
        return builder.Build();
    }

    internal static async Task StartAsync(
        WebApplication app, string what, string address, CancellationToken cancellation)
    {
        try
        {
            await app.StartAsync(cancellation);
        }
        catch (Exception exception) when (exception is IOException or System.Net.Sockets.SocketException)
        {
            throw new ListenerException(what, address, exception);
        }
    }

    internal static async Task StopAsync(WebApplication? app)
    {
        if (app is null)
            return;
        await app.StopAsync();
        await app.DisposeAsync();
    }

    internal static Uri UrlOf(WebApplication app)
        => new(app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses
            .First(address => !address.Contains("unix:", StringComparison.Ordinal)));
}
