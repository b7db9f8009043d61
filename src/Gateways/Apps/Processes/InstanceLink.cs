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
    /// <summary>Further ones wait in the sandbox, so that an app cannot use up the node's file descriptors.</summary>
    const int AwsConnectionsMax = 256;

    /// <summary>Gunicorn closes an idle connection after two seconds, and Node.js after five.</summary>
    static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(1);
    static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    readonly BackgroundWork _work = new();
    readonly ConcurrentDictionary<int, Http1Client> _clients = [];
    readonly int _port;
    readonly Func<Stream, Stream> _gated;
    readonly TimeProvider _time;

    /// <param name="gated">Puts a socket behind the output gate, if there is one.</param>
    public InstanceLink(
        ISandboxedProcess process, int port, Func<Stream, Stream> gated, ServeAws aws, TimeProvider time)
    {
        (Process, _port, _gated, _time) = (process, port, gated, time);
        Client = ClientOf(port);
        _work.Run(() => ServeAwsAsync(aws, gated, _work.Stopping));
    }

    public ISandboxedProcess Process { get; }

    public Http1Client Client { get; }

    public Http1Client ClientOf(int port) => _clients.GetOrAdd(port, key => new Http1Client(
        async cancel => await ConnectAsync(key, cancel) is { } socket ? _gated(socket) : null, IdleMax, _time));

    public async Task<string?> ProbeAsync(string? path, string? host, CancellationToken cancel)
    {
        // An app that forces HTTPS would otherwise redirect.
        var origin = host is null ? null : $"https://{host}";
        try
        {
            await using var socket = await ConnectAsync(_port, cancel);
            return socket is null ? $"nothing listens on port {_port}"
                : path is not null && await SendAsync(socket, HttpMethod.Get, path, origin, cancel)
                    is (< 200 or >= 300) and var status ? $"GET {path} returned {status}" : null;
        }
        catch (Exception e) when (e is HttpRequestException or TimeoutException or IOException)
        {
            return $"{(path is null ? $"connecting to port {_port}" : $"GET {path}")} failed: {e.Message}";
        }
    }

    public async Task<int?> AskStatusAsync(string? origin, CancellationToken cancel)
    {
        try
        {
            await using var socket = await ConnectAsync(_port, cancel);
            return socket is null ? null : await SendAsync(socket, HttpMethod.Head, "/", origin, cancel);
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
        foreach (var client in _clients.Values)
            client.Dispose();
        await Process.DisposeAsync();
        await _work.DisposeAsync();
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
        var visited = new Uri(origin ?? $"https://localhost:{_port}");
        using var connection = new Http1Connection(socket, reuse: static _ => { }, _time);
        using var request = new HttpRequestMessage(method, $"http://{visited.Authority}{path}");
        request.Headers.ConnectionClose = true;
        request.Headers.Add(ProxyHeaders.Proto, visited.Scheme);
        request.Headers.Add("User-Agent", "quil-health-check");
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
