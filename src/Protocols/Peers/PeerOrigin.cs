using System.Net;
using System.Net.Sockets;

namespace QuilActors.Protocols.Peers;

/// <summary>Who asks for work. Keys cost nothing, so budgets also count the network that a peer connects from.
/// </summary>
/// <param name="Network">An IPv4 /24 or an IPv6 /48; null for this machine, and if it is not known.</param>
readonly record struct PeerOrigin(PeerId Peer, IPNetwork? Network = null)
{
    const int Ipv4Bits = 24, Ipv6Bits = 48;

    public static PeerOrigin Of(PeerId peer, Multiaddr? address)
    {
        if (!IPAddress.TryParse(address?.Host, out var ip) || IpReach.Of(ip) == Reach.Machine)
            return new(peer);
        var plain = IpReach.Plain(ip);
        var (bytes, bits) = (plain.GetAddressBytes(),
            plain.AddressFamily == AddressFamily.InterNetworkV6 ? Ipv6Bits : Ipv4Bits);
        bytes.AsSpan(bits / 8).Clear();
        return new(peer, new IPNetwork(new IPAddress(bytes), bits));
    }
}
