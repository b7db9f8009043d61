using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Admin;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Listeners;

/// <summary>The admin API's HTTP server, on its TCP ports and a Unix socket.</summary>
sealed class AdminPort : IAsyncDisposable
{
    /// <summary>SPARQL clients such as rdflib send even long queries with GET.</summary>
    const int RequestLineBytesMax = 64 << 10;

    readonly WebApplication _app;
    readonly string _socket;

    AdminPort(WebApplication app, string socket) => (_app, _socket) = (app, socket);

    /// <summary>The bound address.</summary>
    public Uri Url => GatewayServer.UrlOf(_app);

    /// <param name="listen">The plain port; null for none.</param>
    /// <param name="tls">The HTTPS port; null for none.</param>
    /// <param name="socket">Path of the socket, mode 0600; empty for none.</param>
    /// <param name="map">Adds the routes.</param>
    /// <param name="logs">The server's logger factory.</param>
    /// <param name="cancel">Cancels startup.</param>
    /// <exception cref="ListenerException">The port or socket cannot be bound.</exception>
    public static async Task<AdminPort> StartAsync(
        IPEndPoint? listen, GatewayTls? tls, string socket, Action<WebApplication> map, ILoggerFactory logs,
        CancellationToken cancel)
    {
        using var name = new SocketName(socket);
        var app = GatewayServer.Build(logs, options =>
        {
            Listen(options, listen, socket, name);
            tls?.AddTo(options);
        });
        map(app);
        var server = new AdminPort(app, socket);
        try
        {
            await BindAsync(socket, () => GatewayServer.StartAsync(
                app, "admin port", GatewayServer.AddressOf(listen, tls, socket), cancel));
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public static void Listen(KestrelServerOptions options, IPEndPoint? listen, string socket, SocketName name)
    {
        options.Limits.MaxRequestLineSize = RequestLineBytesMax;
        if (listen is not null)
            options.Listen(listen);
        if (socket.Length > 0)
            options.ListenUnixSocket(name.Short, MarkLocal);
    }

    /// <summary>Starts a server, and restricts its socket to the owner.</summary>
    public static async Task BindAsync(string socket, Func<Task> start)
    {
        // A killed node leaves its socket behind. The data folder's lock makes sure that nobody uses it.
        if (socket.Length > 0)
            File.Delete(socket);
        await start();
        if (socket.Length > 0 && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Ends open requests within five seconds and removes the socket.</summary>
    public async ValueTask DisposeAsync()
    {
        await GatewayServer.StopAsync(_app);
        if (_socket.Length > 0)
            File.Delete(_socket);
    }

    static void MarkLocal(ListenOptions options)
        => options.Use(next => connection =>
        {
            connection.Features.Set(new LocalSocketFeature());
            return next(connection);
        });
}
