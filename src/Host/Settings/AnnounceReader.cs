using System.Globalization;
using System.Net;
using QuilActors.Hocon;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.p2p.announce</c>: a list of <c>ip:port</c>, <c>host:port</c> or multiaddrs.</summary>
static class AnnounceReader
{
    const string Key = "announce";

    public static List<Multiaddr> Read(HoconReader c, SettingsProblems problems)
    {
        var found = new List<Multiaddr>();
        foreach (var text in c.TextList(Key))
        {
            if (!TryRead(text, out var address, out var error))
                problems.Add($"{c.FullPath}.{Key}", error);
            else if (!found.Contains(address))
                found.Add(address);
        }
        if (found.Count > OwnAddresses.Max)
            problems.Add($"{c.FullPath}.{Key}", $"must have at most {OwnAddresses.Max} addresses");
        return found;
    }

    public static bool TryRead(string text, out Multiaddr address, out string error)
    {
        address = new Multiaddr(HostKind.Ip4, "", 0);
        if (text.StartsWith('/'))
        {
            if (!Multiaddr.TryParse(text, out var parsed, out var fault))
            {
                error = fault;
                return false;
            }
            address = parsed;
        }
        else if (!TryReadEndPoint(text, ref address))
        {
            error = $"'{text}' must be an address with a port, e.g. 203.0.113.7:8336, [2001:db8::7]:8336 or "
                + "node.example:8336";
            return false;
        }
        error = address.Relay is not null ? $"'{text}' leads through a relay: name the relay in quil.p2p.relays"
            : address.Peer is not null ? $"'{text}' must end after the port: remove the /p2p/ id"
            : address.Port == 0 ? $"'{text}' needs a port"
            : address.Reach == Reach.Nowhere ? $"'{text}' is not an address that others can dial"
            : "";
        return error.Length == 0;
    }

    static bool TryReadEndPoint(string text, ref Multiaddr address)
    {
        var colon = text.LastIndexOf(':');
        if (colon < 0 || !ushort.TryParse(
            text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port))
            return false;
        var host = text[..colon];
        if (host is ['[', .. var inner, ']'] ? IPAddress.TryParse(inner, out var ip)
            : IPAddress.TryParse(host, out ip) && !host.Contains(':') && host.Count(c => c == '.') == 3)
            address = Multiaddr.Tcp(ip, port);
        else if (!Multiaddr.TryParse($"/dns/{host}/tcp/{port}", out address!))
            return false;
        return true;
    }
}
