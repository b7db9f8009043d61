using System.Net;
using System.Net.Sockets;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Scoring;

/// <summary>Counts the tracked peers per IP address, for the colocation penalty (P6). An IPv6 peer also counts towards
/// its /64, since one host usually has a whole /64.</summary>
sealed class IpColocation
{
    const int Ipv6NetBits = IpReach.HostNetBits;

    readonly Dictionary<IPNetwork, AddressNet> _nets = [];

    public int Count => _nets.Count;

    /// <summary>The networks that an address counts towards; none for loopback and whitelisted addresses.</summary>
    public static IReadOnlyList<IPNetwork> NetsOf(IPAddress address, IReadOnlyList<IPNetwork> whitelist)
    {
        var plain = IpReach.Plain(address);
        if (IPAddress.IsLoopback(plain) || whitelist.Any(net => net.Contains(plain)))
            return [];
        return plain.AddressFamily == AddressFamily.InterNetworkV6
            ? [new IPNetwork(plain, 128), new IPNetwork(IpReach.NetOfHost(plain), Ipv6NetBits)]
            : [new IPNetwork(plain, 32)];
    }

    /// <summary>Adds a peer to <paramref name="net"/>, and returns the live counter that its peers share.</summary>
    public AddressNet Enter(IPNetwork net)
    {
        if (!_nets.TryGetValue(net, out var shared))
            _nets.Add(net, shared = new AddressNet(net));
        shared.Peers++;
        return shared;
    }

    public void Leave(AddressNet net)
    {
        if (--net.Peers == 0)
            _nets.Remove(net.Net);
    }
}

/// <summary>The peer counter of one address or IPv6 /64.</summary>
sealed class AddressNet(IPNetwork net)
{
    public IPNetwork Net { get; } = net;

    /// <summary>Its tracked peers, connected or retained.</summary>
    public int Peers { get; set; }
}
