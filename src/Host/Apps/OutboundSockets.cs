using System.Net;
using System.Net.Sockets;
using QuilActors.Host.Net;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Apps;

/// <inheritdoc cref="IOutboundNetwork"/>
sealed class OutboundSockets(MemberAddresses? members = null) : IOutboundNetwork
{
    const int AddressesMax = 8, KeepAliveSeconds = 60;

    public Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancel)
        => Dns.GetHostAddressesAsync(host, cancel);

    public Task<byte[]?> QueryAsync(DnsQuery query, CancellationToken cancel)
        => NameServers.AskAsync(NameServers.OfMachine(), query, TimeSpan.FromSeconds(3), cancel);

    public Task<MemberPorts> FindMembersAsync(CancellationToken cancel)
        => members?.FindAsync(cancel) ?? throw new IOException("the members are not known");

    public async Task<Stream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancel)
    {
        var socket = await HappyEyeballs.ConnectAsync(
            [.. HappyEyeballs.Interleave(addresses).Take(AddressesMax).Select(one => new IPEndPoint(one, port))],
            TimeSpan.FromMilliseconds(250), TimeProvider.System, cancel);
        socket.NoDelay = true;
        // A process's own keepalives end at the relay, so routers would drop its idle connections.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
