using System.Net;
using QuilActors.Hocon;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Settings;

/// <summary>Where apps may publish TCP ports.</summary>
sealed record AppTcpSettings(IPAddress Address, IReadOnlyList<PortRange> Ports)
{
    public bool Allows(int port) => Ports.Any(range => port >= range.First && port <= range.Last);

    /// <param name="web">Where the node serves apps over HTTP or HTTPS, if it does.</param>
    public static AppTcpSettings Read(HoconReader apps, IPEndPoint? web)
    {
        var ranges = new List<PortRange>();
        foreach (var text in apps.TextList("tcp-ports"))
        {
            if (PortRange.Parse(text) is { } range)
                ranges.Add(range);
            else
                apps.Reject($"'{text}' must be a port or a range, such as 2222 or \"20000-20100\"", "tcp-ports");
        }
        var host = apps.Text("tcp-address").Trim();
        // A port alone would be read as an address.
        var address = ServiceTargets.ParsePort(host) is null && IPAddress.TryParse(host, out var named) ? named : null;
        if (address is null && !host.Equals("auto", StringComparison.OrdinalIgnoreCase))
            apps.Reject($"'{host}' must be auto, or an IP address without a port, such as \"0.0.0.0\"", "tcp-address");
        return new(address ?? web?.Address ?? IPAddress.Loopback, ranges);
    }
}

sealed record PortRange(int First, int Last)
{
    public static PortRange? Parse(string text) => Array.ConvertAll(text.Split('-'), ServiceTargets.ParsePort) switch
    {
        [{ } only] => new(only, only),
        [{ } first, { } last] when first <= last => new(first, last),
        _ => null,
    };

    public override string ToString() => First == Last ? $"{First}" : $"{First}-{Last}";
}
