using System.Net;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A sandbox's place in the network of a stack. That has a hub with a bridge, and no link to the outside.
/// </summary>
/// <param name="Network">Identifies the network on this node.</param>
/// <param name="Number">The last byte of its address.</param>
sealed record StackHost(string Network, int Number)
{
    public const int HubNumber = 1, NumberMax = 127, PrefixBits = 24;

    /// <summary>The addresses in the hub that stand for outside hosts. RFC 2544 keeps them off the Internet.</summary>
    public const string OutboundRange = "198.18.0.0/15";

    /// <summary>Docker's, which configurations of nginx name.</summary>
    public static readonly IPAddress Resolver = IPAddress.Parse("127.0.0.11");

    const int OutboundPerHost = 1_024;

    public static IPAddress AddressOf(int number) => new([172, 30, 0, (byte)number]);

    /// <summary>Each sandbox has its own part of the range, through which the count wraps.</summary>
    public IPAddress OutboundAddress(int count)
    {
        var offset = (Number * OutboundPerHost) + (count & (OutboundPerHost - 1));
        return new([198, (byte)(18 + (offset >> 16)), (byte)(offset >> 8), (byte)offset]);
    }
}
