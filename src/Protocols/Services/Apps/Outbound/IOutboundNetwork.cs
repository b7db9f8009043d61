using System.Net;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Name resolution and TCP connections for outbound requests.</summary>
interface IOutboundNetwork
{
    Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancel);

    /// <summary>Connects to one of the addresses.</summary>
    Task<Stream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancel);
}
