using System.Net;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Name resolution and TCP connections for outbound requests.</summary>
interface IOutboundNetwork
{
    Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancel);

    /// <summary>Asks the machine's name servers.</summary>
    /// <returns>The response; null if none came.</returns>
    Task<byte[]?> QueryAsync(DnsQuery query, CancellationToken cancel) => Task.FromResult<byte[]?>(null);

    Task<MemberPorts> FindMembersAsync(CancellationToken cancel) => Task.FromResult(MemberPorts.None);

    /// <summary>Connects to one of the addresses.</summary>
    Task<Stream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancel);
}
