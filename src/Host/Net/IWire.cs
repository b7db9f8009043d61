using System.Net.Sockets;

namespace QuilActors.Host.Net;

/// <summary>What carries the bytes of a <see cref="TcpConnection"/>: a socket, or a circuit through a relay.</summary>
interface IWire : IDisposable
{
    /// <summary>Call once. The caller disposes the stream.</summary>
    Stream Open();

    /// <summary>Ends both directions, including a pending read.</summary>
    void Shutdown();
}

/// <summary>A connected socket, which it owns.</summary>
sealed class SocketWire(Socket socket) : IWire
{
    public Stream Open()
    {
        socket.NoDelay = true;
        return new NetworkStream(socket, ownsSocket: false);
    }

    public void Shutdown()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The peer closed first; the read loop ends anyway.
        }
    }

    public void Dispose() => socket.Dispose();
}
