using QuilActors.Actors.Net;
using QuilActors.Protocols.Transport;

namespace QuilActors.Host.Net;

/// <summary>A thread-safe stream of a <see cref="TcpConnection"/>: every call takes the connection's lock.</summary>
sealed class TcpStream(TcpConnection connection) : IPeerStream
{
    ConnectionStream? _stream;

    public int UnsentBytes
    {
        get
        {
            lock (connection.Gate)
                return _stream?.UnsentBytes ?? 0;
        }
    }

    public bool TryWrite(ReadOnlyMemory<byte> bytes) => TryWrite(default, bytes);

    public bool TryWrite(ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> bytes)
    {
        bool taken;
        lock (connection.Gate)
            taken = _stream?.TryWrite(head, bytes) ?? false;
        if (taken)
            connection.WakeHere();
        return taken;
    }

    void IPeerStream.WriteLast(ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> bytes)
    {
        lock (connection.Gate)
        {
            _stream?.TryWrite(head, bytes);
            _stream?.CloseWrite();
        }
        connection.WakeHere();
    }

    public void CloseWrite()
    {
        lock (connection.Gate)
            _stream?.CloseWrite();
        connection.Wake();
    }

    public void Reset(string reason)
    {
        lock (connection.Gate)
            _stream?.Reset(reason);
        connection.Wake();
    }

    public void Consume(int bytes)
    {
        bool granted;
        lock (connection.Gate)
        {
            _stream?.Consume(bytes);
            granted = connection.HasOutput;
        }
        if (granted)
            connection.Wake();
    }

    void IPeerStream.Widen()
    {
        lock (connection.Gate)
            _stream?.Widen();
        connection.Wake();
    }

    /// <summary>Requires the connection's lock.</summary>
    internal void Bind(ConnectionStream? stream) => _stream = stream;
}
