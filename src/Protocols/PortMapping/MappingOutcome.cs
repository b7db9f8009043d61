using System.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.PortMapping;

/// <summary>The IPv4 default gateway, which is the only machine that is asked and believed.</summary>
/// <param name="Local">This machine's address in the router's network.</param>
sealed record NatRouter(IPAddress Address, IPAddress Local);

/// <summary>The protocols of port mapping, in the order in which they are tried.</summary>
enum MappingProtocol
{
    Pcp,
    NatPmp,
    Upnp,
}

/// <summary>Why no port is mapped. If the protocols fail differently, the later value explains more.</summary>
enum MappingFault
{
    NoRouter,

    /// <summary>The machine has a public address, so there is nothing to map.</summary>
    Unneeded,

    /// <summary>The router gave no answer that could be read.</summary>
    Silent,
    Refused,
    Taken,

    /// <summary>The router has no outside address, or withholds it because it is private.</summary>
    NoAddress,
    PrivateAddress,
}

/// <summary>The result of asking a router for a mapping.</summary>
abstract record MappingOutcome
{
    /// <summary>The lifetime that is requested. It bounds how long a mapping outlives a killed process.</summary>
    public const uint LifetimeSeconds = 3600;

    /// <summary>The failure that an outside address amounts to; null if it is a public IPv4 address.</summary>
    public static MappingFailure? FailureOf(IPAddress? outside)
        => (outside?.GetAddressBytes().Length == 4 ? IpReach.Of(outside) : Reach.Nowhere) switch
        {
            Reach.Everywhere => null,
            Reach.Site => new(MappingFault.PrivateAddress, $"{outside}"),
            _ => new(MappingFault.NoAddress),
        };
}

/// <param name="Port">The outside port, which may differ from the requested one.</param>
/// <param name="Seconds">The remaining lifetime; zero if the mapping does not expire.</param>
sealed record MappingGrant(MappingProtocol Protocol, IPAddress Outside, ushort Port, uint Seconds) : MappingOutcome
{
    /// <summary>Only with UPnP.</summary>
    public UpnpService? Service { get; init; }

    /// <summary>It was only looked up, which does not extend its lifetime.</summary>
    public bool WasLookedUp { get; init; }
}

/// <param name="Detail">An error code or an address. It never has the router's own text.</param>
sealed record MappingFailure(MappingFault Fault, string Detail = "") : MappingOutcome
{
    public static readonly MappingFailure Silent = new(MappingFault.Silent);

    /// <summary>The failure that explains more.</summary>
    public MappingFailure Or(MappingFailure other) => other.Fault > Fault ? other : this;
}
