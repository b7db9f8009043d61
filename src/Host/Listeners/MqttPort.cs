using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Mqtt;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Listeners;

/// <summary>The MQTT listener. It holds only one socket until a client connects.</summary>
sealed class MqttPort : IAsyncDisposable
{
    /// <summary>Includes sockets that the hub has closed and that are still draining.</summary>
    const int SocketsMax = MqttLimits.ConnectionsMax + MqttLimits.StrangersMax;

    static readonly TimeSpan FaultPause = TimeSpan.FromMilliseconds(200), HandshakeMax = TimeSpan.FromSeconds(10);

    readonly Socket _listener;
    readonly ServerCertificates? _tls;
    readonly BackgroundWork _work = new();
    int _sockets, _handshakes;

    MqttPort(Socket listener, MqttGateway gateway, ServerCertificates? tls)
    {
        (_listener, _tls) = (listener, tls);
        _work.Run(() => AcceptAsync(gateway, _work.Stopping));
    }

    /// <param name="listen">Its address.</param>
    /// <param name="gateway">Serves its clients.</param>
    /// <param name="tls">Has the certificate; null for a plain port.</param>
    /// <exception cref="ListenerException">The port cannot be bound.</exception>
    public static MqttPort Open(IPEndPoint listen, MqttGateway gateway, ServerCertificates? tls)
    {
        var listener = new Socket(listen.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (listen.Address.Equals(IPAddress.IPv6Any))
                listener.DualMode = true;
            listener.Bind(listen);
            listener.Listen(MqttLimits.StrangersMax);
            return new MqttPort(listener, gateway, tls);
        }
        catch (SocketException e)
        {
            listener.Dispose();
            throw new ListenerException("MQTT port", listen.ToString(), e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // The failure of one connection must not fail the shutdown.
        await _work.TryStopAsync(BackgroundWork.StopMax);
        _listener.Dispose();
    }

    async Task AcceptAsync(MqttGateway gateway, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var socket = await _listener.AcceptAsync(stop);
                _work.Run(() => ServeAsync(socket, gateway, stop));
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // For example, out of file descriptors. Connected clients are unaffected.
                await Task.Delay(FaultPause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    async Task ServeAsync(Socket socket, MqttGateway gateway, CancellationToken stop)
    {
        try
        {
            if (Interlocked.Increment(ref _sockets) > SocketsMax)
                return;
            socket.NoDelay = true;
            // Eventually detects a dead client that has no MQTT keep-alive.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            await using var stream = new NetworkStream(socket);
            await using var secure = _tls is null ? null : new SslStream(stream);
            if (secure is not null && !await TryShakeHandsAsync(secure, stop))
                return;
            var origin = new RequestContext(
                ClientContext.TextOf((socket.RemoteEndPoint as IPEndPoint)?.Address), IsSecure: secure is not null);
            await gateway.ServeAsync(secure ?? (Stream)stream, isAdmin: false, origin, async cancel =>
            {
                if (secure is not null)
                    await secure.ShutdownAsync().WaitAsync(cancel);
                socket.Shutdown(SocketShutdown.Send);
            }, stop);
        }
        catch (Exception e)
            when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // The client disconnected before it was served.
        }
        finally
        {
            Interlocked.Decrement(ref _sockets);
            socket.Dispose();
        }
    }

    /// <summary>The hub sees a client only after the TLS handshake, so its limits are enforced here.</summary>
    async Task<bool> TryShakeHandsAsync(SslStream secure, CancellationToken stop)
    {
        try
        {
            if (Interlocked.Increment(ref _handshakes) > MqttLimits.StrangersMax)
                return false;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
            limit.CancelAfter(HandshakeMax);
            // Not on the thread that accepts: the client's first bytes may be here already.
            await Task.Yield();
            await secure.AuthenticateAsServerAsync(
                (_, hello, _, cancel) => _tls!.SelectAsync(hello.ServerName, cancel), null, limit.Token);
            return true;
        }
        finally
        {
            Interlocked.Decrement(ref _handshakes);
        }
    }
}
