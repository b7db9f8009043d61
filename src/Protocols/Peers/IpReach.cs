using System.Net;
using System.Net.Sockets;

namespace QuilActors.Protocols.Peers;

/// <summary>The scope within which an address can be dialled, from narrowest to widest.</summary>
enum Reach
{
    /// <summary>Not dialable: a wildcard, multicast or link-local address.</summary>
    Nowhere,

    /// <summary>The same machine.</summary>
    Machine,

    /// <summary>One private network. Elsewhere the address leads to a different machine, or to none.</summary>
    Site,

    Everywhere,
}

/// <summary>Classifies IP addresses by scope and host.</summary>
static class IpReach
{
    /// <summary>The length of the IPv6 prefix that is treated as one host.</summary>
    public const int HostNetBits = 64;

    static readonly IPNetwork[] Unusable =
    [
        IPNetwork.Parse("0.0.0.0/8"), IPNetwork.Parse("169.254.0.0/16"), IPNetwork.Parse("224.0.0.0/3"),
        IPNetwork.Parse("::/128"), IPNetwork.Parse("fe80::/10"), IPNetwork.Parse("ff00::/8"),
    ];

    /// <summary>Includes the carrier-grade NAT range, which overlay networks also use.</summary>
    static readonly IPNetwork[] Private =
    [
        IPNetwork.Parse("10.0.0.0/8"), IPNetwork.Parse("172.16.0.0/12"), IPNetwork.Parse("192.168.0.0/16"),
        IPNetwork.Parse("100.64.0.0/10"), IPNetwork.Parse("fc00::/7"),
    ];

    public static Reach Of(IPAddress address)
    {
        var plain = Plain(address);
        return IPAddress.IsLoopback(plain) ? Reach.Machine
            : Unusable.Any(net => net.Contains(plain)) ? Reach.Nowhere
            : Private.Any(net => net.Contains(plain)) ? Reach.Site
            : Reach.Everywhere;
    }

    /// <summary>Converts an IPv4-mapped IPv6 address to IPv4.</summary>
    public static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <summary>Identifies a host by its IPv4 address or IPv6 /64.</summary>
    public static IPAddress NetOfHost(IPAddress address)
    {
        var plain = Plain(address);
        if (plain.AddressFamily != AddressFamily.InterNetworkV6)
            return plain;
        var bytes = plain.GetAddressBytes();
        bytes.AsSpan(HostNetBits / 8).Clear();
        return new IPAddress(bytes);
    }
}
