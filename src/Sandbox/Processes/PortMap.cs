using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace QuilActors.Sandbox;

/// <summary>The real ports of a process. Without a network namespace, a free port stands in for each. Thread-safe.
/// </summary>
sealed class PortMap(bool isIsolated)
{
    readonly ConcurrentDictionary<int, int> _ports = [];

    public IPEndPoint this[int port] => new(IPAddress.Loopback, isIsolated ? port : _ports.GetOrAdd(port, _ => Free()));

    static int Free()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
