using System.Net;
using System.Net.Sockets;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Tunnels;

/// <summary>A TCP port whose connections are relayed.</summary>
sealed class TunnelListener : IDisposable
{
    const int KeepAliveSeconds = 60, ProbeSeconds = 15;

    static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    readonly Socket _socket;

    TunnelListener(Socket socket) => _socket = socket;

    public IPEndPoint Address => (IPEndPoint)_socket.LocalEndPoint!;

    /// <param name="problem">Why the result is null.</param>
    public static TunnelListener? TryOpen(IPEndPoint address, out string? problem)
    {
        Socket? socket = null;
        try
        {
            socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (address.Address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            socket.Bind(address);
            socket.Listen();
            problem = null;
            return new(socket);
        }
        catch (SocketException fault)
        {
            socket?.Dispose();
            problem = fault.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => $"{address} is in use by another program",
                SocketError.AccessDenied => $"listening on {address} needs the capability CAP_NET_BIND_SERVICE",
                _ => $"cannot listen on {address}: {fault.Message}",
            };
            return null;
        }
    }

    /// <summary>Serves each connection as a task of <paramref name="work"/>. Its stop frees the port at once.</summary>
    public async Task RunAsync(BackgroundWork work, Func<ITunnelEnd, Task> serve)
    {
        await using var closing = work.Stopping.Register(Dispose);
        while (!work.IsStopped)
        {
            if (await TryAcceptAsync(work.Stopping) is not { } client)
                continue;
            work.Run(async () =>
            {
                using var owned = client;
                await Task.Yield();
                await serve(client);
            });
        }
    }

    public void Dispose() => _socket.Dispose();

    async Task<SocketEnd?> TryAcceptAsync(CancellationToken stop)
    {
        Socket? client = null;
        try
        {
            client = await _socket.AcceptAsync(stop);
            client.NoDelay = true;
            // Idle connections have no time limit, so only these probes reveal a client that has vanished.
            client.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            client.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            client.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeSeconds);
            return new(client, new NetworkStream(client, ownsSocket: true));
        }
        catch (Exception fault) when (TunnelRelay.IsDisconnect(fault))
        {
            client?.Dispose();
            // The process may be out of file descriptors.
            await Task.Delay(AcceptPause, stop);
            return null;
        }
    }
}
