using System.Net;
using System.Text;
using System.Xml.Linq;
using QuilActors.Protocols.PortMapping;
using static System.Buffers.Binary.BinaryPrimitives;

namespace QuilActors.Actors.Tests.PortMapping;

/// <summary>A router in memory, which supports one protocol. Like a careless one, it lets UPnP replace and delete any
/// mapping, and lists the original lifetime. No packet is sent.</summary>
sealed class ModelRouter(MappingProtocol protocol, Func<TimeSpan> clock) : INatLink
{
    public const string Own = "192.168.1.2";

    readonly Dictionary<int, (string Client, uint Seconds, TimeSpan At)> _mappings = [];
    int _httpPort = 5000;

    public NatRouter? Route { get; set; } = new(IPAddress.Parse("192.168.1.1"), IPAddress.Parse(Own));

    public IPAddress Outside { get; set; } = IPAddress.Parse("203.0.113.7");

    public bool IsSilent { get; set; }

    public bool Refuses { get; set; }

    public bool IsOnlyPermanent { get; set; }

    public uint SecondsMax { get; set; } = uint.MaxValue;

    public int Requests { get; private set; }

    public int Writes { get; private set; }

    public int[] PortsOf(string client) => [.. _mappings.Keys.Where(port => ClientAt(port) == client)];

    public void Give(int port, string client, uint seconds = 0)
        => (_mappings[port], Writes) = ((client, Math.Min(seconds, SecondsMax), clock()), Writes + 1);

    public void Restart()
    {
        _mappings.Clear();
        _httpPort++;
    }

    public NatRouter? FindRouter() => Route;

    public Task<T?> AskAsync<T>(
        NatRouter router, int port, IPAddress? group, byte[] request, Func<byte[], T?> read, CancellationToken cancel)
        where T : class
    {
        Requests++;
        var answer = IsSilent ? null : (protocol, request) switch
        {
            (MappingProtocol.Pcp, [2, ..]) => AnswerPcp(request),
            (MappingProtocol.NatPmp, [0, 0]) => [0, 128, .. new byte[6], .. Outside.GetAddressBytes()],
            (MappingProtocol.NatPmp, [0, 2, ..]) => [0, 130, 0, (byte)(Refuses ? 2 : 0), .. new byte[4],
                .. request[4..6], .. Map(request[6..8], request[8..])],
            (MappingProtocol.Upnp, [(byte)'M', ..]) => Encoding.ASCII.GetBytes("HTTP/1.1 200 OK\r\nST: "
                + $"urn:schemas-upnp-org:device:InternetGatewayDevice:1\r\nLOCATION: http://192.168.1.1:{_httpPort}/"),
            _ => null,
        };
        return Task.FromResult(answer is null ? null : read(answer));
    }

    public Task<byte[]?> FetchAsync(NatRouter router, Uri url, UpnpCall? call, CancellationToken cancel)
    {
        Requests++;
        return Task.FromResult(IsSilent || url.Port != _httpPort ? null : Encoding.ASCII.GetBytes(
            $"<root>{(call is null ? Service("IP", "/idle") + Service("PPP", "/used") : Answer(url, call))}</root>"));

        static string Service(string kind, string path) => "<service><serviceType>urn:schemas-upnp-org:service:"
            + $"WAN{kind}Connection:1</serviceType><controlURL>{path}</controlURL></service>";
    }

    string? ClientAt(int port) => _mappings.TryGetValue(port, out var one)
        && (one.Seconds == 0 || clock() - one.At < TimeSpan.FromSeconds(one.Seconds)) ? one.Client : null;

    byte[] AnswerPcp(byte[] request)
    {
        var mapped = Map(request[42..44], request[4..8]);
        return [2, 129, 0, (byte)(Refuses ? 2 : 0), .. mapped[2..], .. new byte[16], .. request[24..42], .. mapped[..2],
            .. Outside.MapToIPv6().GetAddressBytes()];
    }

    /// <returns>The granted port and lifetime.</returns>
    byte[] Map(byte[] suggested, byte[] lifetime)
    {
        var (port, seconds) = (ReadUInt16BigEndian(suggested), Math.Min(ReadUInt32BigEndian(lifetime), SecondsMax));
        while (ClientAt(port) is not (null or Own))
            port++;
        if (seconds == 0)
            Array.ForEach(PortsOf(Own), one => _mappings.Remove(one));
        else if (!Refuses)
            Give(port, Own, seconds);
        var granted = new byte[6];
        WriteUInt16BigEndian(granted, port);
        WriteUInt32BigEndian(granted.AsSpan(2), seconds);
        return granted;
    }

    string Answer(Uri url, UpnpCall call)
    {
        var action = XElement.Parse(Encoding.ASCII.GetString(call.Body)).Elements().Single().Elements().Single();
        var (name, port) = (action.Name.LocalName, (int?)action.Element("NewExternalPort") ?? 0);
        var (seconds, isUsed) = ((uint?)action.Element("NewLeaseDuration"), url.LocalPath == "/used");
        switch (name)
        {
            case "GetExternalIPAddress":
                return Done($"<NewExternalIPAddress>{(isUsed ? Outside : "")}</NewExternalIPAddress>");
            case "AddPortMapping" when Refuses || (IsOnlyPermanent && seconds > 0):
                return $"<errorCode>{(Refuses ? 606 : 725)}</errorCode>";
            case "AddPortMapping":
                Give(port, (string)action.Element("NewInternalClient")!, seconds!.Value);
                return Done();
            case var _ when ClientAt(port) is null:
                return "<errorCode>714</errorCode>";
            case "DeletePortMapping":
                _mappings.Remove(port);
                return Done();
            default:
                return Done($"<NewInternalClient>{ClientAt(port)}</NewInternalClient><NewInternalPort>8670"
                    + $"</NewInternalPort><NewLeaseDuration>{_mappings[port].Seconds}</NewLeaseDuration>");
        }

        string Done(string values = "") => $"<{name}Response>{values}</{name}Response>";
    }
}
