using System.Net;
using QuilActors.Protocols.PortMapping;

namespace QuilActors.Actors;

/// <summary>The sockets of port mapping. Each call ends within seconds, and gives null if it gets no answer.</summary>
interface INatLink
{
    NatRouter? FindRouter();

    /// <summary>Sends a datagram a few times, until one from the router's address can be read.</summary>
    /// <param name="group">A multicast group that gets it too.</param>
    Task<T?> AskAsync<T>(
        NatRouter router, int port, IPAddress? group, byte[] request, Func<byte[], T?> read, CancellationToken cancel)
        where T : class;

    /// <summary>The body of an HTTP response, whatever its status.</summary>
    /// <param name="call">Null for a GET.</param>
    Task<byte[]?> FetchAsync(NatRouter router, Uri url, UpnpCall? call, CancellationToken cancel);
}
