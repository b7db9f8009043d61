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
    /// <summary>Linux's TCP_NOTSENT_LOWAT.</summary>
    const int UnsentLimitOption = 25;
    const int UnsentBytesMax = 128 << 10;

    public Stream Open()
    {
        socket.NoDelay = true;
        if (OperatingSystem.IsLinux())
            LimitUnsentBytes();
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

    /// <summary>Keeps the backlog in the multiplexer, where a small message can overtake blocks. The kernel would
    /// queue megabytes, which take seconds on a thin link. Bytes in flight do not count.</summary>
    void LimitUnsentBytes()
    {
        try
        {
            socket.SetRawSocketOption((int)ProtocolType.Tcp, UnsentLimitOption, BitConverter.GetBytes(UnsentBytesMax));
        }
        catch (SocketException)
        {
            // Some sandboxes lack the option, and the connection works without it.
        }
    }
}
