using System.Collections.Concurrent;
using System.Net.Sockets;
using QuilActors.Gateways.Http1;
using QuilActors.Gateways.Tunnels;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Apps;

/// <summary>The connections between the node and one sandbox.</summary>
sealed class InstanceLink : IInstanceLink
{
    public const string ProbeAgent = "quil-health-check";

    /// <summary>Further ones wait in the sandbox, so that an app cannot use up the node's file descriptors.</summary>
    const int AwsConnectionsMax = 256;

    /// <summary>Gunicorn closes an idle connection after two seconds, and Node.js after five.</summary>
    static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(1);
    static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    readonly BackgroundWork _work = new();
    readonly ConcurrentDictionary<int, Http1Client> _clients = [];
    readonly ConcurrentDictionary<int, GrpcClient> _grpcClients = [];
    readonly Http1Client _client;
    readonly int _port;
    readonly Func<Stream, Stream> _gated;
    readonly TimeProvider _time;

    /// <param name="gated">Puts a socket behind the output gate, if there is one.</param>
    public InstanceLink(
        ISandboxedProcess process, int port, Func<Stream, Stream> gated, ServeAws aws, TimeProvider time)
    {
        (Process, _port, _gated, _time) = (process, port, gated, time);
        _client = ClientOf(port);
        _work.Run(() => ServeAwsAsync(aws, gated, _work.Stopping));
    }

    public ISandboxedProcess Process { get; }

    /// <summary>Sends a request behind the output gate. Only a gRPC call uses HTTP/2, and it has no timeout.</summary>
    /// <param name="port">Null for that of the web process.</param>
    /// <inheritdoc cref="Http1Client.SendAsync(HttpRequestMessage, TimeSpan, CancellationToken)"/>
    public Task<HttpResponseMessage> SendAsync(
        int? port, HttpRequestMessage request, TimeSpan timeout, CancellationToken cancel)
        => Grpc.IsCall(request) ? GrpcClientOf(port ?? _port).SendAsync(request, cancel)
            : (port is { } other ? ClientOf(other) : _client).SendAsync(request, timeout, cancel);

    public async Task<string?> ProbeAsync(string? path, string? host, CancellationToken cancel)
    {
        // An app that forces HTTPS would otherwise redirect.
        var origin = host is null ? null : $"https://{host}";
        try
        {
            if (path == GrpcHealth.Path)
                return (await CheckGrpcAsync(origin, cancel)).Problem;
            await using var socket = await ConnectAsync(_port, cancel);
            return socket is null ? $"nothing listens on port {_port}"
                : path is not null && await SendAsync(socket, HttpMethod.Get, path, origin, cancel)
                    is (< 200 or >= 300) and var status ? $"GET {path} returned {status}" : null;
        }
        catch (Exception e) when (e is HttpRequestException or TimeoutException or IOException)
        {
            var what = path is null ? $"connecting to port {_port}" : path == GrpcHealth.Path ? path : $"GET {path}";
            return $"{what} failed: {e.Message}";
        }
    }

    public async Task<int?> AskStatusAsync(string? origin, CancellationToken cancel)
    {
        try
        {
            try
            {
                await using var socket = await ConnectAsync(_port, cancel);
                return socket is null ? null : await SendAsync(socket, HttpMethod.Head, "/", origin, cancel);
            }
            catch (HttpRequestException)
            {
                // Most gRPC servers speak only HTTP/2.
                var health = await CheckGrpcAsync(origin, cancel);
                return health.IsServing == false ? StatusCodes.Status503ServiceUnavailable : health.HttpStatus;
            }
        }
        catch (Exception e) when (e is HttpRequestException or TimeoutException or IOException)
        {
            return null;
        }
    }

    /// <returns>A connection behind the output gate; null if nothing listens on the port.</returns>
    public async Task<ITunnelEnd?> OpenTunnelAsync(int port, CancellationToken cancel)
        => await ConnectAsync(port, cancel) is NetworkStream app ? new SocketEnd(app.Socket, _gated(app)) : null;

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients.Values.Concat<IDisposable>(_grpcClients.Values))
            client.Dispose();
        await Process.DisposeAsync();
        await _work.DisposeAsync();
    }

    Http1Client ClientOf(int port)
        => _clients.GetOrAdd(port, key => new(cancel => ConnectGatedAsync(key, cancel), IdleMax, _time));

    GrpcClient GrpcClientOf(int port)
        => _grpcClients.GetOrAdd(port, key => new(cancel => ConnectGatedAsync(key, cancel)));

    async Task<Stream?> ConnectGatedAsync(int port, CancellationToken cancel)
        => await ConnectAsync(port, cancel) is { } socket ? _gated(socket) : null;

    Uri Visited(string? origin) => new(origin ?? $"https://localhost:{_port}");

    async Task<GrpcHealth> CheckGrpcAsync(string? origin, CancellationToken cancel)
    {
        using var client = new GrpcClient(stop => ConnectAsync(_port, stop));
        using var limit = new CancellationTokenSource(ProbeTimeout, _time);
        await using var linked = cancel.Register(limit.Cancel);
        try
        {
            return await GrpcHealth.CheckAsync(client, Visited(origin).Authority, limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new TimeoutException($"it did not end within {ProbeTimeout.TotalSeconds} s");
        }
    }

    /// <summary>A connect waits while the backlog of the app's listener is full.</summary>
    async Task<Stream?> ConnectAsync(int port, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(ProbeTimeout, _time);
        await using var linked = cancel.Register(limit.Cancel);
        try
        {
            return await Process.ConnectAsync(port, limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new IOException($"the app accepted no connection within {ProbeTimeout.TotalSeconds} s");
        }
    }

    /// <returns>The status of the response.</returns>
    async Task<int> SendAsync(Stream socket, HttpMethod method, string path, string? origin, CancellationToken cancel)
    {
        var visited = Visited(origin);
        using var connection = new Http1Connection(socket, reuse: static _ => { }, _time);
        using var request = new HttpRequestMessage(method, $"http://{visited.Authority}{path}");
        request.Headers.ConnectionClose = true;
        request.Headers.Add(ProxyHeaders.Proto, visited.Scheme);
        request.Headers.Add("User-Agent", ProbeAgent);
        using var response = await connection.SendAsync(request, [], ProbeTimeout, cancel);
        // Many servers log an error if their client leaves early. An endless body does not fail the check.
        using var limit = new CancellationTokenSource(IdleMax, _time);
        await response.Content.CopyToAsync(Stream.Null, limit.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (int)response.StatusCode;
    }

    async Task ServeAwsAsync(ServeAws aws, Func<Stream, Stream> gated, CancellationToken stop)
    {
        var room = new SemaphoreSlim(AwsConnectionsMax);
        while (await Process.AcceptAsync(AppAwsVariables.Port, stop) is { } socket)
        {
            _work.Run(async () =>
            {
                await using var connection = gated(socket);
                await aws(connection, stop);
                room.Release();
            });
            await room.WaitAsync(stop);
        }
    }
}
