using System.Net;

namespace QuilActors.Protocols.Peers;

/// <summary>Selects the addresses that a node advertises.</summary>
static class OwnAddresses
{
    /// <summary>The most addresses per node that are advertised, stored or dialled.</summary>
    public const int Max = 8;

    /// <summary>The configured announce addresses, if any; otherwise the observed and listen addresses, with wildcards
    /// expanded to all interfaces. Announced relay addresses do not replace those, and come last.</summary>
    /// <param name="partner">The peer's scope. It gets only addresses that are valid there.</param>
    public static IReadOnlyList<Multiaddr> For(
        Reach partner, IReadOnlyList<Multiaddr> announced, IEnumerable<Multiaddr> listening,
        IReadOnlyList<IPAddress> interfaces, IEnumerable<Multiaddr> observed)
    {
        var all = announced.Any(static address => address.Relay is null)
            ? announced.Where(static address => address.Relay is null)
            : observed.Concat(listening.SelectMany(address => OfInterfaces(address, interfaces)));
        var relayed = announced.Where(address => address.Relay is not null && address.IsFor(partner)).ToList();
        return [.. all.Where(address => address.IsFor(partner)).Distinct().Take(Max - relayed.Count), .. relayed];
    }

    /// <summary>Whether a listener accepts connections from other machines.</summary>
    public static bool IsOpen(Multiaddr listening) => IsAny(listening) || listening.Reach > Reach.Machine;

    static IEnumerable<Multiaddr> OfInterfaces(Multiaddr listening, IReadOnlyList<IPAddress> interfaces)
        => IsAny(listening)
            ? interfaces.Select(ip => Multiaddr.Tcp(ip, listening.Port))
                .Where(address => address.Kind == listening.Kind || listening.Kind == HostKind.Ip6)
            : [listening];

    /// <summary>Whether this is a wildcard address.</summary>
    public static bool IsAny(Multiaddr address)
        => IPAddress.TryParse(address.Host, out var ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));
}
