using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Net;

/// <summary>Limits inbound connections per second and host (an IPv4 address or IPv6 /64). Not thread-safe.</summary>
sealed class InboundRate(int perSecondMax)
{
    /// <summary>The most hosts tracked in one second; further hosts are refused.</summary>
    internal const int AddressesMax = 4096;

    readonly Dictionary<IPAddress, int> _counts = [];
    long _second;

    internal bool TryTake(IPAddress address, Instant now)
    {
        var second = now.Ticks / TimeSpan.TicksPerSecond;
        if (second != _second)
        {
            _second = second;
            _counts.Clear();
        }
        var host = IpReach.NetOfHost(address);
        var count = _counts.GetValueOrDefault(host);
        if (count >= perSecondMax || (count == 0 && _counts.Count >= AddressesMax))
            return false;
        _counts[host] = count + 1;
        return true;
    }
}
