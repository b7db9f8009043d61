using System.Globalization;
using System.Net;
using System.Text;
using System.Xml;
using System.Xml.Linq;

namespace QuilActors.Protocols.PortMapping;

/// <summary>One of a router's connections to the internet.</summary>
sealed record UpnpService(string Type, Uri Control);

/// <param name="Action">The value of the header SOAPAction.</param>
sealed record UpnpCall(string Action, byte[] Body);

/// <summary>A router's answer to a call. Its values are untrusted.</summary>
/// <param name="Error">UPnP's error code; zero for success.</param>
sealed record UpnpAnswer(uint Error, XElement Content)
{
    public IPAddress? Outside => AddressIn("NewExternalIPAddress");

    public uint Seconds => Upnp.Number(Content, "NewLeaseDuration") ?? 0;

    public bool IsEnabled => Upnp.Text(Content, "NewEnabled")?.ToLowerInvariant() is not ("0" or "false" or "no");

    public MappingFailure Failure => new(
        Error is Upnp.Conflict or Upnp.NoFreePort or Upnp.OtherConflict ? MappingFault.Taken : MappingFault.Refused,
        $"UPnP error {Error}");

    /// <summary>Whether the mapping that was looked up leads to this port of this machine.</summary>
    public bool LeadsTo(IPAddress local, ushort port)
        => Error == 0 && local.Equals(AddressIn("NewInternalClient"))
            && Upnp.Number(Content, "NewInternalPort") == port;

    IPAddress? AddressIn(string name) => Upnp.Text(Content, name) is { } text && text.Count('.') == 3
        && IPAddress.TryParse(text, out var address) ? address : null;
}

/// <summary>The messages of a UPnP Internet Gateway Device, version 1 or 2: its discovery by SSDP, its description, and
/// the SOAP calls for one TCP port. No URL that a message names may lead away from the router.</summary>
static class Upnp
{
    public const int SearchPort = 1900, DocumentBytesMax = 64 << 10, ServicesMax = 4;

    public const uint NotAllowed = 606, NoSuchEntry = 714, Conflict = 718, OnlyPermanent = 725, NoFreePort = 728,
        OtherConflict = 729;

    public static readonly IPAddress SearchGroup = new([239, 255, 255, 250]);

    const string Urn = "urn:schemas-upnp-org", Device = $"{Urn}:device:InternetGatewayDevice:";

    static readonly string[] ServiceTypes =
    [
        $"{Urn}:service:WANIPConnection:2", $"{Urn}:service:WANIPConnection:1", $"{Urn}:service:WANPPPConnection:1",
    ];

    /// <summary>Devices of version 2 answer it too.</summary>
    public static byte[] Search => Encoding.ASCII.GetBytes($"M-SEARCH * HTTP/1.1\r\nHOST: {SearchGroup}:{SearchPort}"
        + $"\r\nMAN: \"ssdp:discover\"\r\nMX: 1\r\nST: {Device}1\r\n\r\n");

    /// <summary>The URL of the description, from an answer to <see cref="Search"/>.</summary>
    public static Uri? ReadLocation(ReadOnlySpan<byte> answer, IPAddress router)
    {
        var lines = Encoding.ASCII.GetString(answer).Split('\n');
        return Header("ST:")?.StartsWith(Device, StringComparison.OrdinalIgnoreCase) == true
            && Uri.TryCreate(Header("LOCATION:"), UriKind.Absolute, out var url) && IsAt(url, $"{router}") ? url : null;

        string? Header(string name) => Array.Find(
            lines, line => line.StartsWith(name, StringComparison.OrdinalIgnoreCase))?[name.Length..].Trim();
    }

    public static List<UpnpService> ReadServices(byte[]? description, Uri location)
    {
        if (Parse(description) is not { } root)
            return [];
        var start = Uri.TryCreate(Text(root, "URLBase"), UriKind.Absolute, out var named) && IsAt(named, location.Host)
            ? named : location;
        return [.. root.Descendants().Where(static one => one.Name.LocalName == "service")
            .Select(one => Text(one.Elements(), "serviceType") is { } type && ServiceTypes.Contains(type)
                && Uri.TryCreate(start, Text(one.Elements(), "controlURL"), out var url) && IsAt(url, location.Host)
                    ? new UpnpService(type, url) : null)
            .OfType<UpnpService>().Take(ServicesMax)];
    }

    public static UpnpCall GetAddress(UpnpService service) => Call(service, "GetExternalIPAddress", "");

    public static UpnpCall LookUp(UpnpService service, ushort outside)
        => Call(service, "GetSpecificPortMappingEntry", KeyOf(outside));

    /// <param name="seconds">Zero makes it permanent.</param>
    public static UpnpCall Add(UpnpService service, ushort outside, IPAddress local, ushort port, uint seconds)
        => Call(service, "AddPortMapping", $"{KeyOf(outside)}<NewInternalPort>{port}</NewInternalPort>"
            + $"<NewInternalClient>{local}</NewInternalClient><NewEnabled>1</NewEnabled>"
            + "<NewPortMappingDescription>quil holder</NewPortMappingDescription>"
            + $"<NewLeaseDuration>{seconds}</NewLeaseDuration>");

    public static UpnpCall Delete(UpnpService service, ushort outside)
        => Call(service, "DeletePortMapping", KeyOf(outside));

    /// <returns>Null if it is neither the response to this call nor a fault.</returns>
    public static UpnpAnswer? ReadAnswer(UpnpCall call, byte[]? body)
    {
        if (Parse(body) is not { } root)
            return null;
        var name = $"{call.Action.Split('#')[^1].TrimEnd('"')}Response";
        return Number(root, "errorCode") is > 0 and var error ? new(error, root)
            : root.Descendants().Any(one => one.Name.LocalName == name) ? new(0, root) : null;
    }

    public static string? Text(XElement root, string name) => Text(root.Descendants(), name);

    public static uint? Number(XElement root, string name)
        => uint.TryParse(Text(root, name), CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Only of a leaf, since the value of a deep tree is collected by recursion.</summary>
    static string? Text(IEnumerable<XElement> elements, string name)
        => elements.FirstOrDefault(one => one.Name.LocalName == name && !one.HasElements)?.Value.Trim();

    static bool IsAt(Uri url, string host) => url is { Scheme: "http", UserInfo: "", Port: > 0 } && url.Host == host;

    static string KeyOf(ushort outside)
        => $"<NewRemoteHost></NewRemoteHost><NewExternalPort>{outside}</NewExternalPort><NewProtocol>TCP</NewProtocol>";

    static UpnpCall Call(UpnpService service, string action, string arguments) => new(
        $"\"{service.Type}#{action}\"", Encoding.ASCII.GetBytes(
            "<?xml version=\"1.0\"?>\r\n<s:Envelope xmlns:s=\"http://schemas.xmlsoap.org/soap/envelope/\" "
            + "s:encodingStyle=\"http://schemas.xmlsoap.org/soap/encoding/\"><s:Body>"
            + $"<u:{action} xmlns:u=\"{service.Type}\">{arguments}</u:{action}></s:Body></s:Envelope>\r\n"));

    /// <summary>All values that matter are ASCII, so a router's name in a wrong encoding does no harm.</summary>
    static XElement? Parse(byte[]? document)
    {
        if (document is not { Length: <= DocumentBytesMax })
            return null;
        try
        {
            // Some routers send other bytes before or after the document.
            var start = Math.Max(0, document.AsSpan().IndexOf((byte)'<'));
            var text = Encoding.UTF8.GetString(document.AsSpan(start)).TrimEnd('\0');
            using var reader = XmlReader.Create(
                new StringReader(text), new() { DtdProcessing = DtdProcessing.Prohibit, XmlResolver = null });
            return XElement.Load(reader);
        }
        catch (XmlException)
        {
            return null;
        }
    }
}
