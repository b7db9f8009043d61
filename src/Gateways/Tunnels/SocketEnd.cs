using System.Net.Sockets;

namespace QuilActors.Gateways.Tunnels;

/// <summary>The socket of a client or an app.</summary>
sealed class SocketEnd : ITunnelEnd
{
    readonly Socket _socket;
    readonly Stream _stream;
    bool _hasEnded;

    /// <param name="stream">Reads and writes the socket.</param>
    public SocketEnd(Socket socket, Stream stream)
    {
        (_socket, _stream) = (socket, stream);
        // The kernel then also resets it if this process is killed.
        socket.LingerState = new(enable: true, seconds: 0);
    }

    public ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancel) => _stream.ReadAsync(buffer, cancel);

    public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancel)
        => _stream.WriteAsync(bytes, cancel);

    public ValueTask EndAsync(CancellationToken cancel)
    {
        _socket.LingerState = new(enable: false, seconds: 0);
        _socket.Shutdown(SocketShutdown.Send);
        _hasEnded = true;
        return default;
    }

    public Task CloseAsync(CancellationToken cancel) => Task.CompletedTask;

    public void Dispose()
    {
        // The stream would shut it down in order.
        if (!_hasEnded)
            _socket.Close(0);
        _stream.Dispose();
    }
}
