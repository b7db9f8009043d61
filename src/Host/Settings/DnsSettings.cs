using System.Net;
using QuilActors.Hocon;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Settings;

/// <summary><c>quil.dns</c>.</summary>
/// <param name="Addresses">Null to detect one.</param>
/// <param name="Hook">The path of a program.</param>
sealed record DnsSettings(string[]? Addresses = null, string? Hook = null)
{
    public static DnsSettings Read(HoconReader dns)
    {
        var addresses = dns.TextListOrNull("addresses")?.Select(Parse).ToArray();
        var settings = new DnsSettings(addresses, dns.PathOrNull("hook"));
        dns.Done();
        return settings;

        string Parse(string text)
        {
            if (IPAddress.TryParse(text, out var address) && (text.Contains(':') || text == $"{address}")
                && IpReach.Of(address) != Reach.Nowhere)
                return $"{IpReach.Plain(address)}";
            dns.Reject($"'{text}' must be an IP address that visitors can reach", "addresses");
            return text;
        }
    }
}
